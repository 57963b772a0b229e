using System.Globalization;
using Cairn.MemoryLoad;
using Cairn.Primitives.SigV4;

// The load of eng/memory.sh. Exit codes: 0 all was as it should be, 1 it was not, 2 wrong usage.
if (args is not [string clientsText, string secondsText, _, ..]
    || !int.TryParse(clientsText, CultureInfo.InvariantCulture, out int count)
    || !int.TryParse(secondsText, CultureInfo.InvariantCulture, out int seconds)
    || Environment.GetEnvironmentVariable("CAIRN_ROOT_USER") is not { } user
    || Environment.GetEnvironmentVariable("CAIRN_ROOT_PASSWORD") is not { } password)
{
    Console.Error.WriteLine("Usage: Cairn.MemoryLoad CLIENTS SECONDS ENDPOINT..., with CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD set");
    return 2;
}

Uri[] endpoints = [.. args[2..].Select(endpoint => new Uri(endpoint))];
using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(5) };
SigV4Signer signer = new(user, password, "us-east-1");
LoadCounts counts = new();
LoadClient[] clients =
    [.. Enumerable.Range(0, count).Select(number => new LoadClient(number, http, endpoints[number % endpoints.Length], signer, counts))];
await clients[0].CreateBucketAsync();

using CancellationTokenSource end = new(TimeSpan.FromSeconds(seconds));
Task running = Task.WhenAll(clients.Select(client => Task.Run(() => client.RunAsync(end.Token))));
for (int elapsed = 10; elapsed <= seconds; elapsed += 10)
{
    await Task.Delay(TimeSpan.FromSeconds(10));
    Console.WriteLine($"{elapsed,4} s: {counts}");
}

double rate = counts.Bytes / (double)(1 << 20) / seconds;
await running;
int fewest = clients.Min(client => client.Verified);
Console.WriteLine($"In the end: {counts}");
Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{rate:F1} MiB/s; every client verified at least {fewest} objects"));
return counts.Failures == 0 && fewest > 0 ? 0 : 1;
