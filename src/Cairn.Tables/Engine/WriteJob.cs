using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Engine;

/// <param name="Rows">What to write.</param>
/// <param name="Target">Where to.</param>
/// <param name="Replaced">Files in which rows with the same ids are to be deleted.</param>
public sealed record WriteJob(TableScan Rows, FileTarget Target, IReadOnlyList<ScanFile> Replaced)
{
    /// <summary>If this is set, it supplies the rows, and the scan supplies only the columns.</summary>
    public UploadPiece? Upload { get; init; }
}
