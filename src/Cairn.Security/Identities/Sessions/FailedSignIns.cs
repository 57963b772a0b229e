using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Scheduling;
using Cairn.Security.Ldap;

namespace Cairn.Security.Identities.Sessions;

/// <summary>Keeps passwords from being guessed at a sign-in: after some failures each further one makes the next try wait longer.</summary>
/// <remarks>
/// Purpose: failures count for a name and an address together, so that nobody can keep somebody else out who signs in from elsewhere.
/// Invariants: a try is judged and counted in one step, so that many at once get no further than one after the other. Memory is bounded:
/// beyond it, the entry that has rested longest goes first, and to push one's own out takes thousands of failures.
/// Not covered: each node counts for itself.
/// Concurrency: any thread.
/// </remarks>
public sealed class FailedSignIns(TimeProvider time)
{
    /// <summary>Somebody who mistypes.</summary>
    public const int MostFailures = 5;

    /// <summary>Entries, of about 200 bytes.</summary>
    private const int MostKept = 10_000;

    private static readonly Backoff Lockouts = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(15));

    /// <summary>Failures are forgotten so long after the last one: later than the longest wait ends, or that would forgive all.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>Judges a try, unless it comes too early.</summary>
    /// <param name="name">Who signs in.</param>
    /// <param name="address">From where.</param>
    /// <param name="isRight">Compares the password; quick.</param>
    /// <param name="wait">How long the next try has to wait when this one came too early; else zero.</param>
    public bool Try(string name, IPAddress? address, Func<bool> isRight, out TimeSpan wait)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(isRight);
        string key = KeyOf(name, address);
        DateTimeOffset now = time.GetUtcNow();
        lock (_gate)
        {
            if (_entries.TryGetValue(key, out Entry? entry) && (now >= entry.Last + Memory || entry.Last.IsAheadOf(now)))
            {
                _entries.Remove(key);
                entry = null;
            }

            wait = entry is null || entry.Failures < MostFailures ? TimeSpan.Zero : entry.Last + WaitAfter(entry.Failures) - now;
            if (wait > TimeSpan.Zero)
            {
                return false;
            }

            wait = TimeSpan.Zero;
            if (isRight())
            {
                _entries.Remove(key);
                return true;
            }

            if (entry is null)
            {
                MakeRoom(now);
            }

            _entries[key] = new Entry((entry?.Failures ?? 0) + 1, now);
            return false;
        }
    }

    /// <summary>The last try was right after all: somebody else vouches for the user.</summary>
    public void Forgive(string name, IPAddress? address)
    {
        lock (_gate)
        {
            _entries.Remove(KeyOf(name, address));
        }
    }

    private static TimeSpan WaitAfter(int failures) => Lockouts.After(failures - MostFailures + 1);

    private void MakeRoom(DateTimeOffset now)
    {
        if (_entries.Count < MostKept)
        {
            return;
        }

        foreach (string old in _entries.Where(pair => now >= pair.Value.Last + Memory).Select(pair => pair.Key).ToArray())
        {
            _entries.Remove(old);
        }

        if (_entries.Count >= MostKept)
        {
            _entries.Remove(_entries.MinBy(pair => pair.Value.Last).Key);
        }
    }

    // Of one length, however long the name is.
    private static string KeyOf(string name, IPAddress? address) => Convert.ToBase64String(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{FailureLimit.Describe(address)} {name}")));

    private sealed record Entry(int Failures, DateTimeOffset Last);
}
