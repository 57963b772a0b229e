using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Checks;

/// <summary>The result of examining one piece.</summary>
/// <param name="Verdict">How the piece stands.</param>
/// <param name="Wrong">The shards that are known to be wrong. It is empty if the right ones are unknown.</param>
internal readonly record struct PieceFinding(ContentVerdict Verdict, PositionSet Wrong = default);
