using System.Security.Cryptography;

namespace Cairn.Security.Limits;

/// <summary>Applies the rate limits of an access key and of its account to one request.</summary>
public sealed class Throttle(Allowances node, Allowance[] applied)
{
    /// <summary>A refusal is delayed by at least this much, which limits a connection to five refusals per second.</summary>
    private const int MinHoldMs = 200;

    /// <summary>A longer delay than the burst of the token buckets would waste the client's allowance.</summary>
    private const int MaxHoldMs = 1000;

    /// <summary>Beyond this many delayed refusals, the delay grows with their number, which keeps them to about 100 per second.</summary>
    private const int FloodConnections = 64;

    /// <summary>The longest delay is then ten seconds. Clients give up after 30 seconds or more.</summary>
    private const int MaxHoldFactor = 10;

    /// <summary>Transfers take turns in slices of 20 ms, so that a small response does not wait behind a large one.</summary>
    private const int SlicesPerSecond = 50;

    private bool _isRefused;

    /// <summary>The widest allowance that limits bandwidth, or null if there is none.</summary>
    public Allowance? Bandwidth { get; } = Array.FindLast(applied, allowance => allowance.Rule.Limits.BytesPerSecond > 0);

    /// <summary>Whether the request's body must be read through <see cref="PaceAsync"/>.</summary>
    public bool IsPaced => Bandwidth is not null || _isRefused;

    /// <summary>Counts the request against all of its allowances, or against none.</summary>
    /// <returns>The allowance that is used up, or null if the request is admitted.</returns>
    public Allowance? Admit()
    {
        for (int index = 0; index < applied.Length; index++)
        {
            if (!applied[index].TryTakeRequest())
            {
                Array.ForEach(applied[..index], taken => taken.ReturnRequest());
                return applied[index];
            }
        }

        node.ScheduleReport();
        return null;
    }

    /// <summary>Counts a refusal, and waits until it may be sent.</summary>
    /// <remarks>
    /// A client that retries at once would keep a core busy with nothing but refusals. The delay is random so that the connections that
    /// were refused together do not come back together.
    /// </remarks>
    public async Task RefuseAsync(Allowance usedUp, CancellationToken cancellationToken)
    {
        _isRefused = true;
        double factor = Math.Clamp((double)usedUp.BeginRefusal() / FloodConnections, 1, MaxHoldFactor);
        try
        {
            TimeSpan hold = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(MinHoldMs, MaxHoldMs) * factor);
            await Task.Delay(hold, node.Time, cancellationToken);
        }
        finally
        {
            usedUp.EndRefusal();
        }
    }

    /// <summary>Waits until the bandwidth limits allow this many bytes.</summary>
    public async ValueTask PaceAsync(long bytes, CancellationToken cancellationToken)
    {
        while (bytes > 0 && IsPaced)
        {
            long slice = bytes;
            foreach (Allowance allowance in applied)
            {
                if (allowance.Rule.Limits.BytesPerSecond is > 0 and long rate)
                {
                    slice = Math.Min(slice, (rate / SlicesPerSecond) + 1);
                }
            }

            foreach (Allowance allowance in applied)
            {
                TimeSpan delay = _isRefused ? allowance.ReserveDiscardedBytes(slice) : allowance.ReserveBytes(slice);
                if (!_isRefused)
                {
                    node.ScheduleReport();
                }

                await Task.Delay(delay, node.Time, cancellationToken);
            }

            bytes -= slice;
        }
    }
}
