using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <param name="Number">The number of the request.</param>
/// <param name="Path">A local copy, or null if the read has failed.</param>
/// <param name="Range">What the copy has around the requested offset.</param>
internal sealed record ReadResponse(long Number, string? Path, ByteRange? Range);
