using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>One attempt to write or to delete a version.</summary>
/// <param name="Content">The bytes, or null for a delete.</param>
/// <param name="Acknowledged">When the client received its success, or null if the outcome is unknown.</param>
internal sealed record LedgerWrite(Content? Content, TimeSpan? Acknowledged)
{
    public override string ToString() =>
        (Content is null ? "absent" : $"content {Content.Id}") + (Acknowledged is null ? "?" : "");
}
