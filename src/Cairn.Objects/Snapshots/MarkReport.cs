using Cairn.Drives.Marks;

namespace Cairn.Objects.Snapshots;

/// <summary>The request and the response with which nodes exchange the marks of their drives.</summary>
/// <param name="Current">
/// In a request, the marks to remember; a request without any asks the node to advance its marks. In a response, the marks of the
/// node's drives that did what was asked.
/// </param>
/// <param name="Remembered">The marks that the sender's drives remember. Only the first step of a round carries them.</param>
internal sealed record MarkReport(IReadOnlyList<DriveMark> Current, IReadOnlyList<DriveMark> Remembered)
{
    /// <summary>The node runs a release without marks. Its drives are not protected, and nothing waits for them.</summary>
    public bool IsOlder { get; init; }
}
