using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Statements;

/// <summary>Moves a view to another name.</summary>
/// <remarks>
/// Steps: (1) write the view under the new name; (2) empty the old name, if it has not changed since it was read.
/// Failure: a crash between the steps leaves the same view under both names. Repeating the rename completes it.
/// Concurrency: two renames in opposite directions could each empty one name. Step (1) therefore always changes the
/// new name's content, even if the view is already there, which makes step (2) of the other rename fail.
/// </remarks>
internal static class ViewRename
{
    private const string MarkProperty = "cairn.rename-id";

    /// <summary>The view gets the readers as its <see cref="TableProperties.FormerReaders"/>.</summary>
    public static async Task RunAsync(
        TableCore core, TableName from, StoredObject file, TableName to, string? readers,
        CancellationToken cancellationToken)
    {
        // This refuses a damaged view, and a view in a newer format.
        ViewMetadata.Decode(file.Content, from);
        string mark = core.Parts.NewId();
        byte[] moved = Mark(file.Content, mark, readers);
        bool isWritten;
        if (await core.Names.FindViewFileAsync(to, cancellationToken) is { } present) // (1)
        {
            isWritten = from != to
                && IsSameView(present.Content, moved, mark, readers)
                && await core.Names.TryReplaceViewAsync(to, present, moved, cancellationToken);
        }
        else
        {
            isWritten = await core.Names.PutViewAsync(to, moved, replaces: false, cancellationToken);
        }

        if (!isWritten)
        {
            throw TableNames.Taken(to);
        }

        if (!await core.Names.TryReplaceViewAsync(from, file, null, cancellationToken)) // (2)
        {
            throw new TableException(
                TableError.Conflict,
                $"Another request changed the view {from} during the rename. {to} has the earlier definition.");
        }
    }

    private static bool IsSameView(byte[] present, byte[] moved, string mark, string? readers)
    {
        try
        {
            return Mark(present, mark, readers).AsSpan().SequenceEqual(moved);
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            // A damaged view holds the name.
            return false;
        }
    }

    private static byte[] Mark(byte[] metadata, string mark, string? readers) => ViewEdit.SetProperty(
        ViewEdit.SetProperty(metadata, MarkProperty, mark), TableProperties.FormerReaders, readers);
}
