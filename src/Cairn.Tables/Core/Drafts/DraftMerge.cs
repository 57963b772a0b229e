using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Core.Drafts;

/// <summary>Applies the changes of a draft to a state that others have committed since the draft's base.</summary>
internal static class DraftMerge
{
    private static readonly string[] SchemaFields = ["schemas", "current-schema-id", "last-column-id"];

    public static TableException Conflict(TableName name, string cause) => new(
        TableError.Conflict,
        $"The transaction conflicts with another change of the table {name}: {cause}. Run the transaction again.")
    {
        Condition = SqlCondition.SerializationFailure,
    };

    /// <returns>An edit of the newest state with the draft's columns and properties, but without its files.</returns>
    /// <exception cref="TableException">Conflict.</exception>
    public static async Task<MetadataEdit> ApplyAsync(
        TableCore core, TableState draft, TableState? newest, CancellationToken cancellationToken)
    {
        TableState planned = draft.Draft!.Base!;
        if (newest?.IsCalled(planned.Name) != true)
        {
            throw Lose("it was dropped or renamed");
        }

        if (newest.HasUndone(planned))
        {
            throw Lose("its bucket was restored to an earlier state");
        }

        MetadataEdit edit = core.Roots.Edit(newest);
        if (draft.Dropped is not null)
        {
            // The other changes of a dropped table no longer matter.
            return edit.SetProperty(TableProperties.Dropped, $"{edit.NowMs}");
        }

        if (HasOtherSchema(planned.Metadata, draft.Metadata))
        {
            if (HasOtherSchema(planned.Metadata, newest.Metadata))
            {
                throw Lose("its columns were changed");
            }

            JsonNode own = JsonNode.Parse(draft.Metadata.Json)!;
            Array.ForEach(SchemaFields, field => edit[field] = own[field]!.DeepClone());
        }

        foreach (string property in planned.Metadata.Properties.Keys.Union(draft.Metadata.Properties.Keys))
        {
            string? before = SerialCounters.ReadWithoutCounters(planned.Metadata, property);
            string? wanted = SerialCounters.ReadWithoutCounters(draft.Metadata, property);
            if (wanted == before)
            {
                continue;
            }

            if (SerialCounters.ReadWithoutCounters(newest.Metadata, property) != before)
            {
                throw Lose("its settings were changed");
            }

            edit.SetProperty(property, wanted);
        }

        SerialCounters.KeepGreatest(edit, draft.Metadata, newest.Metadata);
        IReadOnlyList<DataFile> files = draft.Draft.Files;
        if (await RowConflicts.FindAsync(core, planned, draft, files, newest, cancellationToken) is { } cause)
        {
            throw Lose(cause);
        }

        return edit;

        TableException Lose(string reason)
        {
            core.Turns.NoteContention(planned.Name);
            return Conflict(planned.Name, reason);
        }
    }

    /// <summary>A column that was added and dropped again has still used up its field ID.</summary>
    private static bool HasOtherSchema(TableMetadata before, TableMetadata after) =>
        before.SchemaId != after.SchemaId || before.LastColumnId != after.LastColumnId;
}
