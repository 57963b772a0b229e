using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites.Intents;

/// <summary>A run of the stored bytes of an intent. No version names them yet, so this says all that any node needs to read them.</summary>
/// <param name="IsKept">As of the intent.</param>
/// <param name="Piece">The id of the piece at the proposer.</param>
/// <param name="Size">Of the piece.</param>
/// <param name="DataShards">Of the piece.</param>
/// <param name="ParityShards">Of the piece.</param>
/// <param name="Run">Where in it.</param>
public sealed record IntentRange(bool IsKept, DataId Piece, long Size, byte DataShards, byte ParityShards, PieceRange Run);
