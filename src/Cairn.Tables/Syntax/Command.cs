using Cairn.Tables.Catalog;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Syntax;

/// <summary>A parsed statement that changes rows or definitions. Its expressions and queries are still unchecked text.</summary>
internal abstract record Command
{
    /// <summary>A statement that changes the rows of one table.</summary>
    public abstract record Change(TableName Table) : Command
    {
        /// <summary>The alias as it was written, including any quotes.</summary>
        public string? Alias { get; init; }

        /// <summary>The clause that precedes the statement, including the word WITH, if any.</summary>
        public string? With { get; init; }

        /// <summary>The tables and joins after the FROM of an UPDATE or the USING of a DELETE, if any.</summary>
        public ParsedSql? Sources { get; init; }

        /// <summary>The list of values after RETURNING, if any.</summary>
        public ParsedSql? Returning { get; init; }
    }

    /// <summary>
    /// Has either Rows or a Query. Columns is null if the statement lists none, and empty for DEFAULT VALUES.
    /// </summary>
    public sealed record Insert(TableName Table, IReadOnlyList<string>? Columns) : Change(Table)
    {
        public IReadOnlyList<IReadOnlyList<string>>? Rows { get; init; }

        public string? Query { get; init; }

        public MergeClause? OnConflict { get; init; }

        /// <summary>The columns that ON CONFLICT names, if any.</summary>
        public IReadOnlyList<string>? ConflictColumns { get; init; }
    }

    public sealed record Update(TableName Table, IReadOnlyList<string> Columns, IReadOnlyList<string> Values, string? Condition)
        : Change(Table);

    public sealed record Delete(TableName Table, string? Condition) : Change(Table)
    {
        /// <summary>The statement is a TRUNCATE with RESTART IDENTITY.</summary>
        public bool RestartsSerials { get; init; }
    }

    /// <summary>Source is a query, to whose rows the expressions refer as SourceAlias.</summary>
    public sealed record Merge(TableName Table, string Source, string SourceAlias, string Condition, IReadOnlyList<MergeClause> Clauses)
        : Change(Table);

    /// <summary>Has either Columns or a Query.</summary>
    public sealed record CreateTable(
        TableName Name, bool IfNotExists, IReadOnlyList<ColumnDefinition> Columns, TableSettings Settings,
        string? Query) : Command
    {
        /// <summary>The folded names of the columns of the primary key.</summary>
        public IReadOnlyList<string> Key { get; init; } = [];
    }

    /// <summary>Changes nothing. Tools such as pandas create an index for every table that they write.</summary>
    public sealed record CreateIndex(TableName Table) : Command;

    public sealed record AlterColumns(TableName Name, IReadOnlyList<SchemaChange> Changes) : Command;

    public sealed record AlterSettings(TableName Name, Func<TableSettings, TableSettings> Apply) : Command;

    /// <summary>An ALTER TABLE that also works on the tables of other engines.</summary>
    public abstract record AlterHistory(TableName Name) : Command;

    /// <summary>Kind is "branch" or "tag". Snapshot is null for the current one.</summary>
    public sealed record CreateRef(TableName Name, string Kind, string Ref, long? Snapshot) : AlterHistory(Name);

    public sealed record DropRef(TableName Name, string Kind, string Ref) : AlterHistory(Name);

    public sealed record SetMaintenance(TableName Name, bool IsEnabled) : AlterHistory(Name);

    public sealed record PurgeTable(TableName Name) : AlterHistory(Name);

    public sealed record RenameTable(TableName Name, TableName NewName) : Command;

    public sealed record DropTable(TableName Name, bool IfExists) : Command;

    public sealed record CreateView(TableName Name, bool IfNotExists, bool Replaces, IReadOnlyList<string>? Columns, string Query)
        : Command;

    public sealed record DropView(TableName Name, bool IfExists) : Command;

    public sealed record CreateSchema(string Name, bool IfNotExists) : Command;

    public sealed record DropSchema(string Name, bool IfExists) : Command;
}
