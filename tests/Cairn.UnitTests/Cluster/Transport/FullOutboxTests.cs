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

    [Fact]
    public async Task Frames_of_flows_take_turns_behind_the_others_and_can_be_canceled()
    {
        using CancellationTokenSource cancellation = new();
        FrameFlow first = new(), second = new();
        Assert.True(await SendAsync(0, Token, first));
        await _stream.WaitForWriteAsync(Token);
        Task<bool>[] sent = [SendAsync(2, Token, first), SendAsync(4, Token, first), SendAsync(3, Token, second), SendAsync(1, Token)];
        Assert.Equal([true, false, false, true], sent.Select(sending => sending.IsCompleted));
        Task<bool> canceled = SendAsync(9, cancellation.Token, new FrameFlow());
        Task<bool> last = SendAsync(5, Token, first);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        foreach (Task<bool> _ in sent)
        {
            _stream.Release();
            await _stream.WaitForWriteAsync(Token);
        }

        _outbox.End();
        Assert.All(await Task.WhenAll(sent), Assert.True);
        Assert.Equal([0, 1, 2, 3, 4], _stream.Writes.Select(write => write[^1]));
        Assert.False(await last);
    }

    private async Task<bool> SendAsync(byte number, CancellationToken cancellationToken, FrameFlow? flow = null)
    {
        int size = flow is null ? Size : FrameInbox.MaxBundle;
        Frame frame = Frame.Rent(FrameKind.Message, size);
        frame.Flow = flow;
        frame.Write<byte>([.. Enumerable.Repeat(number, size)]);
        return await _outbox.SendAsync(frame, cancellationToken);
    }
}
