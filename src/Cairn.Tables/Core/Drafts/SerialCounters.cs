using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Core.Drafts;

/// <summary>Keeps the counters of SERIAL columns outside transactions, like the sequences of PostgreSQL.</summary>
/// <remarks>Purpose: two open transactions that append to a table must not generate the same key.</remarks>
internal static class SerialCounters
{
    public static bool AreEqual(TableMetadata first, TableMetadata second) =>
        ListIn(first).SequenceEqual(ListIn(second));

    /// <summary>Returns whether both the files and another writer have used numbers since the planned state.</summary>
    public static bool MayRepeat(TableState planned, IReadOnlyList<DataFile> files, TableState newest) =>
        !AreEqual(planned.Metadata, newest.Metadata)
        && ListIn(planned.Metadata)
            .Any(counter => files.Any(file => file.FindGreatestInteger(counter.Id) > counter.Last));

    /// <summary>Commits the counters that new files have reached, but not the files.</summary>
    /// <returns>False if another writer has used numbers since the planned state.</returns>
    public static async Task<bool> TryReserveAsync(
        TableRoots roots, TableState planned, IReadOnlyList<DataFile> files, CancellationToken cancellationToken)
    {
        bool isReserved = true;
        await roots.EditAsync(planned.Id, newest =>
        {
            MetadataEdit edit = roots.Edit(newest);
            edit.AdvanceSerials(files);
            isReserved = AreEqual(newest.Metadata, planned.Metadata);
            return isReserved ? edit : null;
        }, cancellationToken);
        return isReserved;
    }

    /// <summary>Returns the value of a property without the counters, whose changes are not conflicts.</summary>
    public static string? ReadWithoutCounters(TableMetadata table, string property)
    {
        string? value = table.Properties.GetValueOrDefault(property);
        return property == ColumnRulesCodec.Property ? Change(value, (_, _) => 0) : value;
    }

    /// <summary>Sets each counter of an edit to the greatest value that it has in any of the states.</summary>
    public static void KeepGreatest(MetadataEdit edit, params TableMetadata[] states) =>
        Raise(edit, states.SelectMany(ListIn));

    public static MetadataEdit Raise(MetadataEdit edit, IEnumerable<(int Id, long Last)> counters)
    {
        string? rules = (string?)edit["properties"]![ColumnRulesCodec.Property];
        return edit.SetProperty(ColumnRulesCodec.Property, Change(rules, (id, own) =>
            counters.Where(counter => counter.Id == id).Select(counter => counter.Last).Append(own).Max()));
    }

    private static IEnumerable<(int Id, long Last)> ListIn(TableMetadata table) => ColumnRulesCodec
        .Decode(table.Properties.GetValueOrDefault(ColumnRulesCodec.Property))
        .Where(pair => pair.Value.LastSerial is not null)
        .Select(pair => (pair.Key, pair.Value.LastSerial!.Value));

    private static string? Change(string? rules, Func<int, long, long> change) => ColumnRulesCodec.Encode(
        ColumnRulesCodec.Decode(rules).Select(pair => pair.Value.LastSerial is { } last
            ? KeyValuePair.Create(pair.Key, pair.Value with { LastSerial = change(pair.Key, last) })
            : pair));
}
