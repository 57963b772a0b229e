using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>A COMMENT ON. A text that is null removes the comment.</summary>
internal abstract record CommentCommand(string? Text) : Command
{
    /// <summary>Kind is "table", "view" or "column". Only the last has a Column, of a table or of a view.</summary>
    public sealed record OnRelation(string Kind, TableName Name, string? Column, string? Text) : CommentCommand(Text);

    public sealed record OnSchema(string Name, string? Text) : CommentCommand(Text);
}
