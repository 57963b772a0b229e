using Cairn.Tables.Catalog;

namespace Cairn.Tables.Engine;

/// <param name="Rows">What to write.</param>
/// <param name="Target">Where to.</param>
public sealed record WriteJob(TableScan Rows, FileTarget Target)
{
    /// <summary>If this is set, it supplies the rows, and the scan supplies only the columns.</summary>
    public UploadPiece? Upload { get; init; }

    /// <summary>It rewrites files. If their rows are too large to be sorted in memory, they stay in the order of the files.</summary>
    public bool IsRewrite { get; init; }
}
