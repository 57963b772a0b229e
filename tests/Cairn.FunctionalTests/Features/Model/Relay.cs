using System.Text;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A second address of a store, at which the test can delay each request or act before it. It starts closed.</summary>
internal sealed class Relay(Uri store) : TcpRelay(store.Port)
{
    private static readonly string[] Methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    private volatile TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Func<Task> BeforeWriteAsync { get; init; } = () => Task.CompletedTask;

    public void Open() => _opened.TrySetResult();

    /// <summary>Holds reads back until the relay opens. Writes fail instead, so that none arrives long after it was sent.</summary>
    public void Close() => _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    protected override Task CopyAsync(Stream from, Stream to, bool isRequest, CancellationToken stop) =>
        isRequest ? ForwardAsync(from, to, stop) : from.CopyToAsync(to, stop);

    /// <remarks>A client waits for each response, so a request always begins a read.</remarks>
    private async Task ForwardAsync(Stream client, Stream server, CancellationToken stop)
    {
        byte[] buffer = new byte[32 << 10];
        while (await client.ReadAsync(buffer, stop) is > 0 and var count)
        {
            string start = Encoding.ASCII.GetString(buffer, 0, Math.Min(count, 8));
            string? method = Array.Find(Methods, name => start.StartsWith(name + " /", StringComparison.Ordinal));
            if (method is "GET" or "HEAD")
            {
                await _opened.Task.WaitAsync(stop);
            }
            else if (method is not null)
            {
                if (!_opened.Task.IsCompleted)
                {
                    return;
                }

                await BeforeWriteAsync();
            }

            await server.WriteAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
