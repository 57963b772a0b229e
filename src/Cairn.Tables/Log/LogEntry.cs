using System.Globalization;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Log;

/// <summary>A log object as a listing names it.</summary>
internal sealed record LogEntry(string TableId, string Lane, long Number, long SizeBytes = 0, DateTimeOffset Modified = default)
{
    public const string ProducerPrefix = "p-";
    public const string NodePrefix = "n-";

    public string Key => string.Create(CultureInfo.InvariantCulture, $"{StoreKeys.LogOf(TableId)}{Lane}/{Number:D12}");

    /// <summary>For caches. A producer that the table has forgotten can use a key again, with other rows.</summary>
    public string Identity => IsOfNode(Lane) ? Key : $"{Key} of {Modified:O}";

    public static bool IsOfNode(string lane) => lane.StartsWith(NodePrefix, StringComparison.Ordinal);

    /// <summary>Leaves out objects that are no log objects by their names.</summary>
    public static List<LogEntry> Parse(IEnumerable<ListedObject> listed) =>
    [
        .. listed.Select(item => item.Key[StoreKeys.Log.Length..].Split('/') is [var table, var lane, { Length: 12 } number]
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long parsed)
                ? new LogEntry(table, lane, parsed, item.SizeBytes, item.Modified)
                : null).OfType<LogEntry>(),
    ];
}
