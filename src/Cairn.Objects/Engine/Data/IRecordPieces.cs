using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Extracts from a value's body how its data is split and encoded. The rest of the body is opaque to the engine.
/// </summary>
/// <remarks>
/// The commit protocol needs k to decide whether a value that few drives hold can be restored. Repair needs the size
/// and the erasure code to restore it.
/// </remarks>
internal interface IRecordPieces
{
    /// <summary>
    /// Returns the pieces of a value's data in the order of its data IDs, or an empty list if it has no data. The Id of
    /// the returned pieces need not be set.
    /// </summary>
    IReadOnlyList<DataPiece> GetPieces(RegisterSpace space, ReadOnlyMemory<byte> body);

    /// <summary>Whether the rest of the record, beyond its pieces, is well formed.</summary>
    bool CanParse(RegisterSpace space, RegisterValue value) => true;

    /// <summary>Whether the value hides its key from a listing of current versions.</summary>
    bool IsDeleteMarker(RegisterSpace space, ReadOnlyMemory<byte> body) => false;

    /// <summary>Makes a draft record the true time, because its ballot is too far ahead to serve as its date.</summary>
    RegisterDraft AddDates(RegisterSpace space, RegisterDraft draft, Ballot stamp) => draft;

    /// <summary>Makes a draft record the time of its write, which its birth does not show and a write-back would erase.</summary>
    RegisterDraft AddLateWrite(RegisterSpace space, RegisterDraft draft, DateTimeOffset now) => draft;

    /// <summary>The part number of each piece of a version; empty if the version was not uploaded in parts.</summary>
    IReadOnlyList<int> GetPartNumbers(RegisterValue version);

    /// <summary>
    /// Whether two values are known to be one version with the same stored bytes, under any data IDs.
    /// </summary>
    bool HaveSameBytes(RegisterKey key, RegisterValue first, RegisterValue second);

    /// <summary>Whether two entries are known to differ only in how their data is encoded.</summary>
    bool DifferOnlyInPieces(RegisterKey key, RegisterEntry first, RegisterEntry second);
}
