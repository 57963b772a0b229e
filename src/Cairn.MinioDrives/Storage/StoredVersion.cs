using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Storage;

/// <summary>A version on which enough drives agree.</summary>
/// <param name="Entry">Its metadata.</param>
/// <param name="ReadPart">Reads the blocks of a part, still compressed and encrypted. Each is valid until the next is requested.</param>
internal sealed record StoredVersion(VersionEntry Entry, Func<StoredPart, IEnumerable<ReadOnlyMemory<byte>>> ReadPart);
