using Cairn.Objects.Events;
using Cairn.Primitives.Jobs;
using Cairn.Telemetry;

namespace Cairn.Brokers;

/// <summary>Sends events over a link to a broker: opens it with the first event, and again after each failure.</summary>
/// <remarks>Invariants: a link is disposed only while no event uses it. No reason has a secret in it.</remarks>
internal sealed class BrokerTarget(string name, Func<IBrokerLink> create, string[] secrets, string region) : IEventTarget
{
    private const int LongestReason = 300;

    /// <summary>As for webhooks.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private IBrokerLink? _link;
    private Task<IBrokerLink>? _opening;
    private bool _isBroken;
    private int _users;

    public string Name => name;

    public async Task<DeliveryFailure?> SendAsync(ObjectEvent told, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTime);
        bool isSent = false;
        try
        {
            IBrokerLink link = await EnterAsync(limit.Token).WaitAsync(limit.Token);
            await link.SendAsync(told, region, limit.Token).WaitAsync(limit.Token);
            isSent = true;
            return null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // Each library has exceptions of its own, and all mean the same: the event is not confirmed.
            return new DeliveryFailure(failure is OperationCanceledException ? "it did not respond in time" : Describe(failure));
        }
        finally
        {
            lock (_gate)
            {
                _users--;
                _isBroken |= !isSent;
            }
        }
    }

    private Task<IBrokerLink> EnterAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_users++ == 0 && (_isBroken || _opening is null))
            {
                _isBroken = false;
                _opening = Task.Run(() => OpenAsync(cancellationToken), cancellationToken);
            }

            return _opening!;
        }
    }

    private async Task<IBrokerLink> OpenAsync(CancellationToken cancellationToken)
    {
        IBrokerLink link = create();
        if (Interlocked.Exchange(ref _link, link) is { } broken)
        {
            // To take leave of a server that hangs may take long or fail, and is no reason to keep events waiting.
            _ = Task.Run(async () => await broken.DisposeAsync(), CancellationToken.None);
        }

        await link.OpenAsync(cancellationToken);
        return link;
    }

    private string Describe(Exception failure)
    {
        string cause = failure.GetBaseException().Message;
        string reason = failure.Message.Contains(cause, StringComparison.Ordinal) ? failure.Message : $"{failure.Message}: {cause}";
        return LiveText.Cut(
            secrets.Aggregate(reason, static (text, secret) => text.Replace(secret, "***", StringComparison.Ordinal)), LongestReason)!;
    }
}
