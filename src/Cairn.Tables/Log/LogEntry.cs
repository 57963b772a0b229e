using System.Globalization;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Log;

/// <summary>A log object as a listing names it.</summary>
internal sealed record LogEntry(string TableId, string Lane, long Number, long SizeBytes = 0, DateTimeOffset Modified = default)
{
    public const string ProducerPrefix = "p-";
    public const string NodePrefix = "n-";
    public const string SourcePrefix = "k-";

    public string Key => string.Create(CultureInfo.InvariantCulture, $"{StoreKeys.LogOf(TableId)}{Lane}/{Number:D12}");

    /// <summary>For caches. A producer that the table has forgotten can use a key again, with other rows.</summary>
    public string Identity => IsOfNode(Lane) ? Key : $"{Key} of {Modified:O} {SizeBytes}";

    public static bool IsOfNode(string lane) => lane.StartsWith(NodePrefix, StringComparison.Ordinal);

    public static bool IsOfProducer(string lane) => lane.StartsWith(ProducerPrefix, StringComparison.Ordinal);

    public static bool IsOfSource(string lane) => lane.StartsWith(SourcePrefix, StringComparison.Ordinal);

    /// <summary>Leaves out objects that are no log objects by their names.</summary>
    /// <remarks>The logs of a thousand tables have 60,000 objects. So no key outlives its page, and a lane's entries share names.</remarks>
    public static async Task<List<LogEntry>> ListAsync(ITableStore store, string prefix, CancellationToken cancellationToken)
    {
        List<LogEntry> entries = [];
        await store.ForEachAsync(prefix, item =>
        {
            if (Parse(item, entries.LastOrDefault()) is { } entry)
            {
                entries.Add(entry);
            }
        }, cancellationToken);
        return entries;
    }

    private static LogEntry? Parse(ListedObject item, LogEntry? before)
    {
        ReadOnlySpan<char> path = item.Key.AsSpan(StoreKeys.Log.Length);
        Span<Range> parts = stackalloc Range[4];
        return path.Split(parts, '/') == 3 && path[parts[2]] is { Length: 12 } digits
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                ? new(Share(path[parts[0]], before?.TableId), Share(path[parts[1]], before?.Lane), number, item.SizeBytes, item.Modified)
                : null;

        static string Share(ReadOnlySpan<char> name, string? known) => known is not null && name.SequenceEqual(known) ? known : new(name);
    }
}
