using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Files;

/// <summary>What a statement reads of one object.</summary>
/// <param name="File">The local copy.</param>
/// <param name="Columns">Null: all.</param>
/// <param name="Span">Null: all rows.</param>
internal sealed record FileNeed(CachedObject File, IReadOnlyList<Column>? Columns, RowSpan? Span);
