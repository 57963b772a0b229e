using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Server.Options;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Reads from a node as root, and turns each response or failure into a <see cref="Reply"/>.</summary>
internal sealed class StoreClient : IDisposable
{
    private static readonly string[] DescribingHeaders =
        ["etag", "last-modified", "x-amz-meta-", "x-amz-object-lock-", "x-amz-server-side-", "x-amz-tagging-", "x-amz-version-id"];

    private readonly S3ClientOptions _options;
    private readonly Dictionary<string, Task<List<S3ListedVersion>>> _listings = [];

    public StoreClient(string address, RootCredential root)
    {
        _options = new() { Endpoint = new Uri(address), AccessKey = root.User, SecretKey = root.Password, BypassesProxy = true };
        S3 = new S3Client(_options);
        Admin = new AdminClient(_options);
    }

    public S3Client S3 { get; }

    public AdminClient Admin { get; }

    public static async Task<Reply> CatchAsync(Func<Task<Reply>> readAsync)
    {
        try
        {
            return await readAsync();
        }
        catch (Exception failure) when (failure is S3Exception or AdminException or HttpRequestException or IOException)
        {
            HttpStatusCode status = (failure as S3Exception)?.Status ?? (failure as AdminException)?.Status ?? 0;
            return status == HttpStatusCode.NotFound ? Reply.Missing : new Reply((int)status, failure.Message, []);
        }
    }

    public Task<Reply> ReadAsync(S3Request request) => CatchAsync(async () =>
    {
        using HttpResponseMessage response = await S3.SendRequestAsync(request, default);
        using MemoryStream body = new((int)(response.Content.Headers.ContentLength ?? 0));
        try
        {
            await response.Content.CopyToAsync(body);
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException)
        {
            return new Reply(0, "the body was cut off", body.ToArray());
        }

        IEnumerable<string> headers =
            from header in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            where DescribingHeaders.Any(prefix => header.Key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            select $"{header.Key}={header.Value}";
        return new Reply((int)response.StatusCode, string.Join(' ', headers.Order(StringComparer.Ordinal)), body.ToArray());
    });

    /// <summary>Finds a version in the listing of its bucket, which is read once until <see cref="ForgetListings"/>.</summary>
    public Task<Reply> FindListedAsync(string bucket, string key, string versionId) => CatchAsync(async () =>
    {
        if (!_listings.TryGetValue(bucket, out Task<List<S3ListedVersion>>? listing))
        {
            listing = S3.ListVersionsAsync(bucket, prefix: "", firstPageSize: 1000, default).ToListAsync().AsTask();
            _listings.Add(bucket, listing);
        }

        return Reply.Of((await listing).Find(version => version.Key == key && version.Id == versionId)?.ToString());
    });

    public void ForgetListings() => _listings.Clear();

    public Task<Reply> SignInAsync(string accessKey, string secretKey) => CatchAsync(async () =>
    {
        using S3Client user = new(_options with { AccessKey = accessKey, SecretKey = secretKey });
        try
        {
            _ = await user.ListBucketsAsync(default);
            return Reply.Of("signed in");
        }
        catch (S3Exception refusal) when (refusal.Code == "InvalidAccessKeyId")
        {
            return Reply.Missing;
        }
    });

    public void Dispose()
    {
        S3.Dispose();
        Admin.Dispose();
    }
}
