using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Inventory;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Keeps what follows the first page of a result in the store, so that any node can give the next page.</summary>
/// <remarks>A cursor is the result's random id, the number of a piece, and the number of rows of that piece that were given.</remarks>
internal sealed partial class ResultPages(TableEnvironment parts, TableNames names)
{
    private const string CutCursor = "cut";

    // A result is in memory as text and as compressed pieces.
    private const int Copies = 2;

    // A smaller result reserves nothing, so that it does not wait behind uploads.
    private const int UnreservedBytes = 256 << 10;

    public static TimeSpan Life { get; } = TimeSpan.FromHours(1);

    /// <summary>Where the pages of a result end. One result leaves at least half of the share to other requests.</summary>
    public long MaxBytes => Math.Min(TableLimits.PagedBytes, parts.Memory.LargeRequests.CapacityBytes / 2 / Copies);

    /// <summary>Returns the first page of a result in JSON lines, and stores the rest.</summary>
    public async Task<ResultPiece> SplitAsync(QueryOutput output, int limit, ResultScope scope, CancellationToken cancellationToken)
    {
        long size = output.Content.Length;
        using MemoryLease? memory = size > UnreservedBytes ? await parts.ReserveAsync(Copies * size, cancellationToken) : null;
        byte[] text = new byte[size];
        await output.Content.ReadExactlyAsync(text, cancellationToken);
        List<ReadOnlyMemory<byte>> rows = [.. GzipLines.Split(text)];
        List<ResultPiece> pieces = [];
        string id = parts.NewId();
        for (int start = 0; start < rows.Count || pieces.Count == 0;)
        {
            int count = CountPage(rows, start, pieces.Count == 0 ? limit : int.MaxValue, TableLimits.PageBytes);
            string? next = start + count < rows.Count ? $"{id}.{pieces.Count + 1}.0" : output.IsCut ? CutCursor : null;
            pieces.Add(new ResultPiece(output.Columns, next, parts.Time.GetUtcNow()) { Rows = rows.GetRange(start, count), Scope = scope });
            start += count;
        }

        await StoreCalls.MapAsync(pieces.Index().Skip(1), piece =>
            parts.PutPatientlyAsync($"{StoreKeys.Results}{id}/{piece.Index}", piece.Item.Encode(), PutCondition.None, cancellationToken));
        // A copy, so that a cached page does not keep the whole result in memory.
        return pieces[0] with { Rows = [.. pieces[0].Rows.Select(row => (ReadOnlyMemory<byte>)row.ToArray())] };
    }

    public async Task<QueryPage> ReadAsync(string cursor, int limit, TableAccess access, CancellationToken cancellationToken)
    {
        if (cursor == CutCursor)
        {
            throw TableException.Invalid($"The result exceeds {TableLimits.PagedRows} rows or {MaxBytes >> 20} MiB, the limit "
                + "for paged results. To get all rows, request the format jsonl, csv or parquet.");
        }

        List<ReadOnlyMemory<byte>> rows = [];
        for (int room = TableLimits.PageBytes; ;)
        {
            Match place = Cursor().Match(cursor);
            StoredObject? stored = place.Success
                ? await parts.Store.ReadAsync($"{StoreKeys.Results}{place.Groups[1]}/{place.Groups[2]}", cancellationToken)
                : null;
            ResultPiece piece = ResultPiece.Decode(stored?.Content
                ?? throw TableException.Invalid("The cursor is unknown or more than an hour old. Run the query again."));
            if (!await MayReadAsync(piece, access, cancellationToken))
            {
                throw new TableException(
                    TableError.Forbidden,
                    "The cursor belongs to another caller, or you may no longer read its sources. Run the query again.");
            }

            int start = Math.Min(piece.Rows.Count, int.Parse(place.Groups[3].ValueSpan, CultureInfo.InvariantCulture));
            int count = rows.Count > 0 && piece.Rows[0].Length > room ? 0 : CountPage(piece.Rows, start, limit - rows.Count, room);
            rows.AddRange(piece.Rows.Skip(start).Take(count));
            room = TableLimits.PageBytes - rows.Sum(row => row.Length);
            bool hasMore = start + count < piece.Rows.Count;
            if (hasMore || rows.Count == limit || piece.Next is null or CutCursor)
            {
                return new QueryPage(piece.Columns, rows, hasMore ? $"{place.Groups[1]}.{place.Groups[2]}.{start + count}" : piece.Next);
            }

            cursor = piece.Next;
        }
    }

    private async Task<bool> MayReadAsync(ResultPiece piece, TableAccess access, CancellationToken cancellationToken)
    {
        if (piece.Scope is { } scope)
        {
            return scope.BelongsTo(access) && scope.IsReadableBy(access)
                && await access.MayRepeatAsync(scope.Objects, cancellationToken)
                && await InventoryRead.AreValidAsync(scope.Inventories, access, cancellationToken);
        }

        // The piece may come from any table, even a dropped one. Only a permission for all tables covers a random name.
        TableName random = TableName.Of(parts.NewId(), parts.NewId());
        return (await names.ListNamesAsync(null, cancellationToken)).Append(random).All(name => access.May(TableAction.Read, name));
    }

    /// <summary>How many rows fit the limits; at least one if there is any.</summary>
    private static int CountPage(IReadOnlyList<ReadOnlyMemory<byte>> rows, int start, int limit, int room) =>
        rows.Skip(start).Take(limit).TakeWhile((row, index) => (room -= row.Length) >= 0 || index == 0).Count();

    [GeneratedRegex(@"^([0-9a-f-]{36})\.([0-9]{1,6})\.([0-9]{1,8})\z")]
    private static partial Regex Cursor();
}
