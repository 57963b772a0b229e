using Cairn.Primitives.Remedies;

namespace Cairn.Client.Admin;

/// <summary>Something that an operator should see to.</summary>
/// <param name="Code">
/// nodeAway, driveFailing, driveFull, dataLost, clock, certificate, siteQuorumLost, siteProblem, drivesWait, jobFailing,
/// replicationFailing, eventsFailing, backupFailing, tablesFailing, keyMissing, resourceLow, resourceExhausted, noRedundancy, linkDown,
/// healing, dataUnreadable, expiryDelayed, expiryWaits, timeUnconfirmed, nodeOlder or unknown. There may be more.
/// </param>
/// <param name="Subject">What it is about, such as "node2 /data3".</param>
/// <param name="Message">What is wrong and what to do, for people.</param>
/// <param name="Urgency">bad: something fails now; warn: something will.</param>
public sealed record Advice(string Code, string Subject, string Message, string Urgency)
{
    /// <summary>By when; null: there is no date.</summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>The command that the message advises, if there is one.</summary>
    public Remedy? Remedy { get; init; }
}
