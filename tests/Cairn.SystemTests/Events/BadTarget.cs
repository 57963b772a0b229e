using System.Collections.Concurrent;
using System.Net;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>An S3 server for whole objects that refuses or damages them when told to. It checks no signature.</summary>
internal sealed class BadTarget : IAsyncDisposable
{
    private const string Mark = "x-amz-meta-cairn-replica";

    private readonly HttpListener _listener = new();
    private readonly Task _serving;

    public BadTarget()
    {
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _serving = Task.Run(ServeAsync);
    }

    public string Address { get; } = $"http://127.0.0.1:{FreePorts.Pick(1)}/";

    /// <summary>By their paths.</summary>
    public ConcurrentDictionary<string, (byte[] Bytes, string? Mark)> Objects { get; } = new();

    /// <summary>The status of a put, by its path.</summary>
    public Func<string, int> Answer { get; set; } = static _ => 200;

    /// <summary>It stores other bytes than it gets, and answers with success.</summary>
    public bool Damages { get; set; }

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await Task.WhenAny(_serving);
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            HttpListenerContext context = await _listener.GetContextAsync();
            try
            {
                await AnswerAsync(context);
            }
            catch (Exception failure) when (failure is HttpListenerException or IOException)
            {
                // The sender was killed.
            }
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        using HttpListenerResponse response = context.Response;
        string path = context.Request.Url!.AbsolutePath;
        using MemoryStream body = new();
        await context.Request.InputStream.CopyToAsync(body);
        bool isPut = context.Request.HttpMethod == "PUT";
        response.StatusCode = isPut ? Answer(path) : Objects.ContainsKey(path) || path.LastIndexOf('/') == 0 ? 200 : 404;
        if (isPut && response.StatusCode == 200)
        {
            Objects[path] = (Damages ? new byte[body.Length] : body.ToArray(), context.Request.Headers[Mark]);
        }

        response.ContentLength64 = 0;
        if (response.StatusCode == 200 && Objects.TryGetValue(path, out (byte[] Bytes, string? Mark) held))
        {
            response.Headers["ETag"] = $"\"{S3Client.ComputeETag(held.Bytes)}\"";
            response.Headers[Mark] = held.Mark;
            response.ContentLength64 = isPut ? 0 : held.Bytes.Length;
        }
    }
}
