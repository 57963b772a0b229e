using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>All calls of one kind that a request made to one drive. Times count from the start of the request.</summary>
/// <param name="Step">The kind of the calls.</param>
/// <param name="Drive">The drive.</param>
/// <param name="Start">When the first call began.</param>
public sealed record DriveSpan(DriveStep Step, DriveId Drive, TimeSpan Start)
{
    /// <summary>When the last call ended, or when the request ended if that was earlier.</summary>
    public TimeSpan End { get; internal set; }

    public int Calls { get; internal set; }

    /// <summary>The durations of all calls, added up; they may overlap.</summary>
    public TimeSpan Total { get; internal set; }

    /// <summary>Calls that the request did not wait for.</summary>
    public int Unanswered { get; internal set; }

    /// <summary>The drive was asked because another one was slow or failed.</summary>
    public bool IsSubstitute { get; internal init; }

    /// <summary>The first fault of a call; null if there was none.</summary>
    public string? Fault { get; internal set; }
}
