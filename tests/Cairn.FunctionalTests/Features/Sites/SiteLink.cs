using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features.Sites;

/// <summary>The link to a site. It has a rate, breaks all connections while it is cut, and starts cut.</summary>
internal sealed class SiteLink(int port) : TcpRelay(port)
{
    private volatile bool _isOpen;
    private long _bytesLeft = long.MaxValue;

    /// <summary>The rate of each connection.</summary>
    public int BytesPerSecond { get; set; } = int.MaxValue;

    /// <param name="breakAfterBytes">The connection that carries this byte breaks.</param>
    public void Open(long breakAfterBytes)
    {
        Volatile.Write(ref _bytesLeft, breakAfterBytes);
        _isOpen = true;
    }

    public void Cut() => _isOpen = false;

    protected override async Task CopyAsync(Stream from, Stream to, bool isRequest, CancellationToken stop)
    {
        byte[] buffer = new byte[32 << 10];
        while (await from.ReadAsync(buffer, stop) is > 0 and var count)
        {
            await Task.Delay(TimeSpan.FromSeconds((double)count / BytesPerSecond), stop);
            long left = Interlocked.Add(ref _bytesLeft, -count);
            if (!_isOpen || (left < 0 && left + count >= 0))
            {
                return;
            }

            await to.WriteAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
