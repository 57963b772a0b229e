using System.Security.Cryptography;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Keeps first pages. A key holds the state of every table that was read, so an answer is never stale unless it may be.</summary>
internal sealed class ResultCache(TableEnvironment parts)
{
    private const long CapacityBytes = 64 << 20;
    private const int RowBytes = 48;

    // A quicker query is not worth a put.
    private static readonly TimeSpan SharedFrom = TimeSpan.FromMilliseconds(100);

    private readonly LruCache<ResultPiece> _pages = new(parts.Memory.ScaleCache(CapacityBytes));

    private bool IsShared => parts.Options is { IsResultCacheEnabled: true, IsResultCacheShared: true };

    /// <summary>Without a resolved query, this is the key for callers that allow a stale result.</summary>
    public static string KeyOf(QueryRequest request, ResolvedQuery? query) => Convert.ToHexStringLower(SHA256.HashData(
        JsonText.Encode<object?[]>(
            [request.Sql, request.Dialect, query?.Statement.Sql, request.Limit, request.Parameters,
                query?.Tables.Select(table => table.Fingerprint), query?.Statement.Views])));

    public ResultPiece? Find(string key, TimeSpan maxAge) => IsFresh(_pages.Find(key), maxAge);

    public async Task<ResultPiece?> FindAsync(string key, CancellationToken cancellationToken)
    {
        ResultPiece? page = Find(key, TimeSpan.MaxValue);
        if (page is null && IsShared && await SealOf(key).ReadAsync(0, parts.Store, cancellationToken) is { } shared)
        {
            return IsFresh(Put(key, shared), TimeSpan.MaxValue);
        }

        return page;
    }

    public ResultPiece Put(string key, ResultPiece page) =>
        parts.Options.IsResultCacheEnabled ? _pages.Put(key, page, page.Rows.Sum(row => (long)row.Length + RowBytes)) : page;

    public async Task PutAsync(string key, ResultPiece page, TimeSpan cost, CancellationToken cancellationToken)
    {
        Put(key, page);
        try
        {
            if (IsShared && cost >= SharedFrom)
            {
                ResultSeal seal = SealOf(key);
                byte[] content = seal.Seal(0, page, parts.Entropy);
                await parts.Home!.NotePutAsync(seal.KeyOf(0), cancellationToken);
                await parts.Store.PutAsync(seal.KeyOf(0), content, PutCondition.None, cancellationToken);
            }
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            // A store that takes no writes still answers queries; other nodes compute the result themselves.
        }
    }

    /// <summary>A reader of the bucket could guess a statement, and so compute its key.</summary>
    private ResultSeal SealOf(string key) =>
        new(HMACSHA256.HashData(parts.GetCacheSecret(), Convert.FromHexString(key)));

    /// <summary>A page with a cursor has to leave its reader time for the rest.</summary>
    private ResultPiece? IsFresh(ResultPiece? page, TimeSpan maxAge) => page is not null
        && (parts.Time.GetUtcNow() - page.Made).Duration() is var age
        && age < maxAge && age < parts.Options.ResultCacheLife && (page.Next is null || age < ResultPages.Life / 4)
            ? page
            : null;
}
