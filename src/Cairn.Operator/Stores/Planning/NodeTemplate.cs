namespace Cairn.Operator.Stores.Planning;

/// <summary>Everything that can differ between two pods of the same node.</summary>
/// <param name="Revision">The hash of the image and the other pod settings.</param>
/// <param name="Nodes">The number of nodes on the command line.</param>
/// <param name="DrainedDrives">The number of drives that had left the store when this template was written.</param>
/// <param name="ErasedDrives">The IDs of the node's drained drives, separated by commas. The node erases them to join again.</param>
internal sealed record NodeTemplate(string Revision, int Nodes, int DrainedDrives = 0, string ErasedDrives = "")
{
    /// <summary>Whether the node forms the store, and therefore waits for its zone before it starts.</summary>
    public bool NeedsZone { get; init; }
}
