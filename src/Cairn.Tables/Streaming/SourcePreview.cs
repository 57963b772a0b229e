using Cairn.Tables.Schemas;

namespace Cairn.Tables.Streaming;

/// <summary>What a source would do with the first messages of its topic.</summary>
/// <param name="Columns">The columns that the table would have.</param>
/// <param name="Rows">The changes, in the order of their messages.</param>
public sealed record SourcePreview(IReadOnlyList<ColumnDeclaration> Columns, IReadOnlyList<SourcePreview.Row> Rows)
{
    /// <param name="Partition">The partition of the message.</param>
    /// <param name="Offset">Its offset.</param>
    /// <param name="Action">"write", "delete" or "reject".</param>
    /// <param name="Values">A text or null for each column. Long values are truncated, and a rejected message has none.</param>
    /// <param name="Note">Why the message is rejected, or why a value is in the column _rest.</param>
    public sealed record Row(int Partition, long Offset, string Action, IReadOnlyList<string?> Values, string? Note);
}
