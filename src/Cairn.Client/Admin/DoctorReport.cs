namespace Cairn.Client.Admin;

/// <summary>An examination of all nodes and their machines.</summary>
/// <param name="Checks">What was examined and found.</param>
/// <param name="Machines">The facts that the findings rest on.</param>
/// <param name="Missing">Nodes that could not be examined.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record DoctorReport(
    IReadOnlyList<DoctorCheck> Checks, IReadOnlyList<MachineReport> Machines, IReadOnlyList<string> Missing, DateTimeOffset AsOf)
{
    /// <summary>The health of the store; null from older releases.</summary>
    public VerdictReport? Verdict { get; init; }

    /// <summary>Facts that an administrator should know, but that are not problems; null from older releases.</summary>
    public IReadOnlyList<string>? Notes { get; init; }
}
