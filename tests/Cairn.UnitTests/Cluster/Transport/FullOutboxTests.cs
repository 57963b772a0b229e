using System.Buffers;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Transport;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

/// <summary>The queue of the outbox has space for one frame, and the test holds each write.</summary>
public sealed class FullOutboxTests : IDisposable
{
    private const int Size = 20_000;

    private readonly HeldStream _stream = new();
    private readonly FrameOutbox _outbox;

    public FullOutboxTests() => _outbox = new(_stream, seal: null, maxQueuedBytes: 1) { OnFailed = () => { } };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _outbox.End();
        _stream.Dispose();
    }

    [Fact]
    public async Task Waiting_frames_leave_in_the_order_of_their_senders()
    {
        byte[] numbers = [.. Enumerable.Range(0, 100).Select(number => (byte)number)];
        Task<bool>[] sent = [.. numbers.Select(number => SendAsync(number, Token))];
        await _stream.WriteAllAsync(numbers.Length, Size, Token);

        Assert.All(await Task.WhenAll(sent), Assert.True);
        Assert.Equal(numbers, _stream.Writes.Select(write => write[^1]));
    }

    [Fact]
    public async Task A_canceled_sender_gives_up_its_place_and_the_end_releases_the_others()
    {
        using CancellationTokenSource cancellation = new();
        Assert.True(await SendAsync(0, Token));
        await _stream.WaitForWriteAsync(Token);
        Assert.True(await SendAsync(1, Token));
        Task<bool> canceled = SendAsync(2, cancellation.Token), next = SendAsync(3, Token), last = SendAsync(4, Token);

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        _stream.Release();
        Assert.True(await next);
        _outbox.End();
        Assert.False(await last);
    }

    private async Task<bool> SendAsync(byte number, CancellationToken cancellationToken)
    {
        Frame frame = Frame.Rent(FrameKind.Message, Size);
        frame.Write<byte>([.. Enumerable.Repeat(number, Size)]);
        return await _outbox.SendAsync(frame, cancellationToken);
    }
}
