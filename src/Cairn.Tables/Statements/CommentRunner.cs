using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Runs COMMENT ON. The caller has checked the permissions.</summary>
internal sealed class CommentRunner(TableCore core, Flusher flusher)
{
    /// <summary>An attempt fails only if another request has changed the same view or namespace meanwhile.</summary>
    private const int Tries = 8;

    public async Task RunAsync(CommentCommand comment, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            if (await TryRunAsync(comment, cancellationToken))
            {
                return;
            }

            await core.Parts.BackOffAsync(attempt, cancellationToken);
        }

        throw new TableException(TableError.Busy, "Other requests keep changing the same view or schema. Try again.");
    }

    /// <param name="comment">The statement.</param>
    /// <param name="kind">What its name belongs to: "table" or "view".</param>
    /// <param name="columns">The name of each column, and the property of its comment.</param>
    private static string FindProperty(
        CommentCommand.OnRelation comment, string kind, IEnumerable<(string Name, string Property)> columns)
    {
        if (comment.Column is { } name)
        {
            return columns.FirstOrDefault(column => ColumnName.Fold(column.Name) == ColumnName.Fold(name)).Property
                ?? throw TableException.Invalid(
                    SqlCondition.UndefinedColumn, $"The {kind} {comment.Name} has no column \"{name}\".");
        }

        if (comment.Kind != kind)
        {
            throw TableException.Invalid(
                SqlCondition.WrongObjectType,
                $"{comment.Name} is a {kind}, not a {comment.Kind}. Use COMMENT ON {kind.ToUpperInvariant()}.");
        }

        return Comments.Property;
    }

    private Task<bool> TryRunAsync(CommentCommand comment, CancellationToken cancellationToken) =>
        comment is CommentCommand.OnSchema schema
            ? TrySetAsync(schema, cancellationToken)
            : TrySetAsync((CommentCommand.OnRelation)comment, cancellationToken);

    private async Task<bool> TrySetAsync(CommentCommand.OnSchema comment, CancellationToken cancellationToken)
    {
        (Dictionary<string, string> properties, string? etag) =
            await core.Namespaces.FindAsync(comment.Name, cancellationToken)
            ?? throw TableNamespaces.NotFound(comment.Name);
        if (comment.Name == TableName.TemporaryNamespace)
        {
            throw Refusals.Of($"COMMENT ON SCHEMA {comment.Name}", "Comment on its tables.");
        }

        Comments.CheckSize(properties, Comments.Property, comment.Text);
        properties.Remove(Comments.Property);
        if (comment.Text is not null)
        {
            properties[Comments.Property] = comment.Text;
        }

        string key = TableNamespaces.KeyOf(comment.Name);
        byte[] content = JsonText.Encode(properties);
        return await core.Store.PutAsync(key, content, PutCondition.Unchanged(etag), cancellationToken) is not null;
    }

    private async Task<bool> TrySetAsync(CommentCommand.OnRelation comment, CancellationToken cancellationToken)
    {
        if (await core.Names.FindViewFileAsync(comment.Name, cancellationToken) is not { } file)
        {
            // A column that exists only in the log has no field ID yet.
            TableState table = await flusher.FlushAllAsync(comment.Name, cancellationToken);
            await core.Roots.EditAsync(table.Id, state => Edit(state, comment), cancellationToken);
            return true;
        }

        ViewMetadata view = ViewMetadata.Decode(file.Content, comment.Name);
        string property =
            FindProperty(comment, "view", view.Columns.Select(column => (column.Name, Comments.PropertyOf(column))));
        Comments.CheckSize(view.Properties, property, comment.Text);
        byte[] changed = ViewEdit.SetProperty(file.Content, property, comment.Text);
        return await core.Names.TryReplaceViewAsync(comment.Name, file, changed, cancellationToken);
    }

    private MetadataEdit Edit(TableState table, CommentCommand.OnRelation comment)
    {
        if (!table.IsCalled(comment.Name))
        {
            throw TableNames.NotFound(comment.Name);
        }

        IReadOnlyList<Column> columns = table.Metadata.Columns;
        string property =
            FindProperty(comment, "table", columns.Select(column => (column.Name, Comments.PropertyOf(column))));
        HashSet<string> current = [Comments.Property, .. columns.Select(Comments.PropertyOf)];
        Comments.CheckSize(table.Metadata.Properties.Where(pair => current.Contains(pair.Key)), property, comment.Text);
        MetadataEdit edit = core.Roots.Edit(table);
        foreach (string ofDroppedColumn in table.Metadata.Properties.Keys.Where(Comments.IsComment).Except(current))
        {
            edit.SetProperty(ofDroppedColumn, null);
        }

        return edit.SetProperty(property, comment.Text);
    }
}
