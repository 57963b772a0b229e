namespace Cairn.Primitives.Clocks;

/// <summary>The other readings of a <see cref="NodeClock"/>. Any other clock, such as a test's, is trusted as it is.</summary>
public static class NodeTime
{
    /// <summary>Returns a time that has certainly passed. Use it to decide that a lock has ended or that data may be deleted.</summary>
    /// <remarks>It can be days behind the present time, so never store it as the date of a write.</remarks>
    public static DateTimeOffset GetExpiryTime(this TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        return time is NodeClock clock ? clock.GetExpiryTime() : time.GetUtcNow();
    }

    /// <summary>Returns the recorded time at which expiry waits for an operator, or null if it does not wait.</summary>
    public static DateTimeOffset? FindExpiryHold(this TimeProvider time) => (time as NodeClock)?.HeldAt;

    /// <summary>Returns the later time that the store has already seen if the clock may be behind, and otherwise null.</summary>
    /// <remarks>Ask only if a decision depends on it. A result makes the verdict ask the operator to check the clock.</remarks>
    public static DateTimeOffset? FindFormerTime(this TimeProvider time) => (time as NodeClock)?.FindFormerTime();

    /// <summary>Returns the machine's own clock, which other programs on the machine read too.</summary>
    public static TimeProvider GetMachineClock(this TimeProvider time) => time is NodeClock clock ? clock.Machine : time;
}
