using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Nodes;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Keeps what follows the first page of a result in the store, so that any node can give the next page.</summary>
/// <remarks>
/// Format: a cursor is the result's random secret, the number of a piece, and the number of rows of that piece that
/// were returned. The pieces are encrypted with the secret, so the nodes need no common key.
/// Compatibility: an older table process can read only unencrypted pieces, whose cursor begins with the name of their folder.
/// That form is written while such a process is running, because a load balancer may send it the next request.
/// </remarks>
internal sealed partial class ResultPages(TableEnvironment parts, TableNames names, NodeRegistry nodes)
{
    private const string CutCursor = "cut";

    // A result is in memory as text and as compressed pieces.
    private const int Copies = 2;

    // A smaller result reserves nothing, so that it does not wait behind uploads.
    private const int UnreservedBytes = 256 << 10;

    public static TimeSpan Life { get; } = TimeSpan.FromHours(1);

    /// <summary>Where the pages of a result end. One result leaves at least half of the share to other requests.</summary>
    public long MaxBytes => Math.Min(TableLimits.PagedBytes, parts.Memory.LargeRequests.CapacityBytes / 2 / Copies);

    /// <summary>Deletes the pages and shared results that have expired.</summary>
    public static async Task SweepAsync(TableEnvironment parts, CancellationToken cancellationToken)
    {
        List<ListedObject> results = await parts.Store.ListAllAsync(StoreKeys.Results, cancellationToken);
        await parts.Store.DeleteAllAsync(
            results.Where(item => parts.Time.GetExpiryTime() - item.Modified > Life).Select(item => item.Key),
            cancellationToken);
    }

    /// <summary>Returns the first page of a result in JSON lines, and stores the rest.</summary>
    public async Task<ResultPiece> SplitAsync(
        QueryOutput output, QueryRequest request, ResultScope scope, CancellationToken cancellationToken)
    {
        int limit = request.Limit;
        long size = output.Content.Length;
        using MemoryLease? memory = size > UnreservedBytes ? await parts.ReserveAsync(Copies * size, cancellationToken) : null;
        byte[] text = new byte[size];
        await output.Content.ReadExactlyAsync(text, cancellationToken);
        List<ReadOnlyMemory<byte>> rows = [.. GzipLines.Split(text)];
        List<ResultPiece> pieces = [];
        bool hasPages = CountPage(rows, 0, limit, TableLimits.PageBytes) < rows.Count;
        scope = hasPages ? scope with { Origin = request.Access.GetOrigin() } : scope;
        string id = hasPages ? await ChooseIdAsync(scope, cancellationToken) : "";
        for (int start = 0; start < rows.Count || pieces.Count == 0;)
        {
            int count = CountPage(rows, start, pieces.Count == 0 ? limit : int.MaxValue, TableLimits.PageBytes);
            string? next = start + count < rows.Count ? $"{id}.{pieces.Count + 1}.0" : output.IsCut ? CutCursor : null;
            pieces.Add(new ResultPiece(output.Columns, next, parts.Time.GetUtcNow()) { Rows = rows.GetRange(start, count), Scope = scope });
            start += count;
        }

        await StoreCalls.MapAsync(
            pieces.Index().Skip(1), piece => PutAsync(id, piece.Index, piece.Item, cancellationToken));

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
            ResultPiece piece = await FindAsync(place, cancellationToken)
                ?? throw TableException.Invalid("The cursor is unknown or more than an hour old. Run the query again.");
            if (!await MayReadAsync(piece, access, cancellationToken))
            {
                throw new TableException(
                    TableError.Forbidden,
                    "The cursor belongs to another caller, was revoked, or has sources that you may no longer read. "
                    + "Run the query again.");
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

    private static ResultSeal? FindSeal(string id) =>
        id.Length == 2 * ResultSeal.SecretBytes ? new ResultSeal(Convert.FromHexString(id)) : null;

    private async Task<string> ChooseIdAsync(ResultScope scope, CancellationToken cancellationToken)
    {
        // Anyone who may write to the bucket can pose as an older process. That must not expose the objects of a user.
        if (!scope.IsOfStoreUser && await nodes.HasOlderProcessAsync(cancellationToken))
        {
            return parts.NewId();
        }

        byte[] secret = new byte[ResultSeal.SecretBytes];
        parts.Entropy.Fill(secret);
        return Convert.ToHexStringLower(secret);
    }

    private Task<string?> PutAsync(string id, int number, ResultPiece piece, CancellationToken cancellationToken)
    {
        ResultSeal? seal = FindSeal(id);
        string key = seal?.KeyOf(number) ?? $"{StoreKeys.Results}{id}/{number}";
        byte[] content = seal?.Seal(number, piece, parts.Entropy) ?? piece.Encode();
        return parts.PutPatientlyAsync(key, content, PutCondition.None, cancellationToken);
    }

    private async Task<ResultPiece?> FindAsync(Match place, CancellationToken cancellationToken)
    {
        if (!place.Success)
        {
            return null;
        }

        string id = place.Groups[1].Value;
        int number = int.Parse(place.Groups[2].ValueSpan, CultureInfo.InvariantCulture);
        if (FindSeal(id) is { } seal)
        {
            return await seal.ReadAsync(number, parts.Store, cancellationToken);
        }

        StoredObject? stored = await parts.Store.ReadAsync($"{StoreKeys.Results}{id}/{number}", cancellationToken);
        return stored is null ? null : ResultPiece.Decode(stored.Content);
    }

    private async Task<bool> MayReadAsync(ResultPiece piece, TableAccess access, CancellationToken cancellationToken)
    {
        if (piece.Scope is { } scope)
        {
            return scope.BelongsTo(access) && await scope.MayReadAsync(access, cancellationToken)
                && (scope.Origin is null || await access.HoldsAsync(scope.Origin, cancellationToken));
        }

        // The piece may come from any table, even a dropped one. Only a permission for all tables covers a random name.
        TableName random = TableName.Of(parts.NewId(), parts.NewId());
        return (await names.ListNamesAsync(null, cancellationToken)).Append(random).All(name => access.May(TableAction.Read, name));
    }

    /// <summary>How many rows fit the limits; at least one if there is any.</summary>
    private static int CountPage(IReadOnlyList<ReadOnlyMemory<byte>> rows, int start, int limit, int room) =>
        rows.Skip(start).Take(limit).TakeWhile((row, index) => (room -= row.Length) >= 0 || index == 0).Count();

    [GeneratedRegex(@"^([0-9a-f]{64}|[0-9a-f-]{36})\.([0-9]{1,6})\.([0-9]{1,8})\z")]
    private static partial Regex Cursor();
}
