namespace Cairn.Admin.Live;

/// <summary>A place in a node's audit files; a search goes on with the lines before it.</summary>
/// <param name="File">A hash of the file's first line, which stays the same when the file is renamed. Zero: all was searched.</param>
/// <param name="Offset">In bytes.</param>
/// <param name="OverflowFile">The same as File, for the files that hold the overflow of anonymous requests.</param>
/// <param name="OverflowOffset">In bytes.</param>
internal readonly record struct AuditPosition(ulong File, long Offset, ulong OverflowFile = 0, long OverflowOffset = 0);
