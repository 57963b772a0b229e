using System.Diagnostics;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Cairn.Operator.Control;

/// <summary>Elects one leader among the operator's processes through a Lease.</summary>
/// <remarks>
/// Invariants: a process takes the lease over only after it has seen it unchanged for its whole duration. The leader stops two thirds
/// of that duration after it sent its last successful renewal. Both measure with their own monotonic clock, so clock skew is harmless.
/// </remarks>
internal sealed class LeaderLease(IKubernetes client, string space, TimeSpan duration, ILogger logger)
{
    private const string Name = "cairn-operator";

    private readonly string _identity = $"{Environment.MachineName}_{Guid.NewGuid():N}";
    private readonly TimeSpan _validity = duration * 2 / 3;
    private readonly TimeSpan _interval = duration / 8;
    private string? _seenVersion;
    private long _seenAt;

    /// <summary>Calls the function for each term of this process, with a token that ends the term.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> leadAsync, CancellationToken cancellationToken)
    {
        Log.Waiting(logger, space, Name, _identity);
        while (!cancellationToken.IsCancellationRequested)
        {
            using var term = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (await TryExtendAsync(term))
            {
                Log.Leading(logger);
                Task work = Task.Run(() => leadAsync(term.Token), CancellationToken.None);
                while (await PauseAsync(term.Token))
                {
                    await TryExtendAsync(term);
                }

                await work;
                Log.StoppedLeading(logger);
            }

            await PauseAsync(cancellationToken);
        }
    }

    private async Task<bool> PauseAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(Task.Delay(_interval, cancellationToken));
        return !cancellationToken.IsCancellationRequested;
    }

    private async Task<bool> TryExtendAsync(CancellationTokenSource term)
    {
        long sentAt = Stopwatch.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(term.Token);
        limit.CancelAfter(_validity);
        try
        {
            bool isHeld = await TryHoldAsync(limit.Token);
            TimeSpan left = _validity - Stopwatch.GetElapsedTime(sentAt);
            if (isHeld && left > TimeSpan.Zero)
            {
                term.CancelAfter(left);
                return true;
            }

            await term.CancelAsync();
        }
        catch (Exception failure)
        {
            if (!term.IsCancellationRequested && !ApiCalls.IsConflict(failure))
            {
                Log.LeaseFailed(logger, ApiCalls.Describe(failure));
            }
        }

        return false;
    }

    private async Task<bool> TryHoldAsync(CancellationToken cancellationToken)
    {
        ICoordinationV1Operations leases = client.CoordinationV1;
        V1Lease? lease = await leases.ReadNamespacedLeaseAsync(Name, space, cancellationToken: cancellationToken).OrNullAsync();
        if (lease is not null && lease.Metadata.ResourceVersion != _seenVersion)
        {
            (_seenVersion, _seenAt) = (lease.Metadata.ResourceVersion, Stopwatch.GetTimestamp());
        }

        // A lease that was deleted must expire too, because its holder may not have noticed yet.
        TimeSpan wait = lease?.Spec?.LeaseDurationSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : duration;
        if (_seenVersion is not null && lease?.Spec?.HolderIdentity != _identity && Stopwatch.GetElapsedTime(_seenAt) < wait)
        {
            return false;
        }

        V1Lease held = new()
        {
            Metadata = lease?.Metadata ?? new V1ObjectMeta { Name = Name },
            Spec = new() { HolderIdentity = _identity, LeaseDurationSeconds = (int)duration.TotalSeconds, RenewTime = DateTime.UtcNow },
        };
        await (lease is null
            ? leases.CreateNamespacedLeaseAsync(held, space, cancellationToken: cancellationToken)
            : leases.ReplaceNamespacedLeaseAsync(held, Name, space, cancellationToken: cancellationToken));
        return true;
    }
}
