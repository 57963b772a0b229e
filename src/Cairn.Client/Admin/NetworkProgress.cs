namespace Cairn.Client.Admin;

/// <summary>The state of a running measurement of the network.</summary>
/// <param name="Finished">The number of links that were measured or skipped. After the last, slow links are measured again.</param>
/// <param name="Total">The number of ordered pairs of nodes.</param>
public sealed record NetworkProgress(int Finished, int Total)
{
    /// <summary>The result. Only the last event has it.</summary>
    public NetworkReport? Report { get; init; }
}
