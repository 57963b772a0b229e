using Cairn.Drives.Registers;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>
/// Truncates a listing to the size of one message. The caller requests the rest, as it does after any full page.
/// </summary>
internal static class ListPage
{
    // The size of an entry's ballots and length fields, without its body and data IDs.
    private const int EntryOverhead = 64;

    public static ListReply Cut(ListReply reply, ListRequest request, int maxBytes)
    {
        long size = 0;
        for (int count = 0; count < reply.Rows.Count; count++)
        {
            ListRow row = reply.Rows[count];
            size += SizeOf(row);
            if (size <= maxBytes)
            {
                continue;
            }

            // The first row is always sent, because the listing would otherwise make no progress. A listing of all
            // versions can be cut at any entry. In other listings, a row has only the few entries that decide the
            // register's value, and is sent whole.
            ListRow last = count == 0 && request.AllVersions ? Cut(row, maxBytes) : row;
            List<ListRow> rows = [.. reply.Rows.Take(count)];
            if (count == 0)
            {
                rows.Add(last);
            }

            bool isAll = rows.Count == reply.Rows.Count && last.Entries.Count == row.Entries.Count;
            return reply with { Rows = rows, IsEnd = reply.IsEnd && isAll };
        }

        return reply;
    }

    private static ListRow Cut(ListRow row, int maxBytes)
    {
        long size = 0;
        int count = 0;
        while (count < row.Entries.Count && (count == 0 || size + SizeOf(row.Entries[count]) <= maxBytes))
        {
            size += SizeOf(row.Entries[count++]);
        }

        return count == row.Entries.Count ? row : row with { Entries = [.. row.Entries.Take(count)], IsCut = true };
    }

    private static long SizeOf(ListRow row) => row.Name.Length + row.Entries.Sum(SizeOf);

    private static long SizeOf(RegisterEntry entry) => EntryOverhead + entry.Body.Length + 16L * entry.Data.Count;
}
