using System.Globalization;
using System.Net;
using System.Xml.Linq;
using Cairn.Client.S3;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Reads a bucket as a client, and checks that each version has the bytes of the write that its metadata names.</summary>
internal sealed class BucketReader(FeatureRun run, ModelStore store, string bucket)
{
    /// <summary>Lists the bucket, and reads the versions that are new or that the permit names.</summary>
    public async Task<BucketView> ReadAsync(BucketView before, Permit permit)
    {
        List<SeenVersion> versions = [];
        await foreach (S3ListedVersion listed in store.Client.ListVersionsAsync(bucket, "", 1000, default))
        {
            bool isListed = versions.Exists(earlier => (earlier.Key, earlier.Listed.Id) == (listed.Key, listed.Id));
            Assert.False(isListed, $"{store}: {listed} is listed twice.");
            if (versions.Find(earlier => IsUpperCopy(earlier, listed)) is { } upper)
            {
                throw new ImportedTwiceException($"{store} keeps {upper} twice.");
            }

            SeenVersion? known = Array.Find(before.Versions, version => version.Listed == listed);
            SeenVersion seen = known ?? new SeenVersion(listed, Write: null);
            if (!listed.IsDeleteMarker && (known is null || permit.Reread(listed.Key)))
            {
                seen = await ReadAsync(listed);
            }

            versions.Add(seen with { Arrival = known?.Arrival ?? run.Step });
        }

        BucketView view = before with { Versions = [.. versions] };
        return permit.Reread("") ? await AddSettingsAsync(view) : view;
    }

    public async Task<bool> HasDefaultRetentionAsync() =>
        (await store.Client.FindBucketSettingAsync(bucket, "object-lock", default))?.Contains("<Rule>", StringComparison.Ordinal) == true;

    private bool IsUpperCopy(SeenVersion upper, S3ListedVersion lower) =>
        run.Twin is { } twin && (twin.Clock.HasJumped || run.Home.Clock.HasJumped) && upper.HasForeignId
        && new SeenVersion(lower, Write: null) is { HasForeignId: false, IsNull: false }
        && (upper.Key, upper.Listed.ModifiedAt, upper.Listed.ETag) == (lower.Key, lower.ModifiedAt, lower.ETag);

    private async Task<BucketView> AddSettingsAsync(BucketView view)
    {
        string? versioning = await store.Client.FindBucketSettingAsync(bucket, "versioning", default);
        bool hasLock = run.Find<LocksFeature>() is not null && await store.Client.HasBucketSettingAsync(bucket, "object-lock", default);
        return view with
        {
            Versioning = versioning is null ? "" : XElement.Parse(versioning).Value,
            HasObjectLock = hasLock,
            HasDefaultRetention = hasLock && await HasDefaultRetentionAsync(),
            IsFull = run.Find<QuotasFeature>() is not null && (await store.Admin.GetQuotaAsync(bucket, default)).Size > 0,
        };
    }

    private async Task<SeenVersion> ReadAsync(S3ListedVersion listed)
    {
        try
        {
            return await ReadAsync(listed, []);
        }
        catch (S3Exception refusal) when (refusal.Status == HttpStatusCode.BadRequest && run.Find<CustomerKeysFeature>() is not null)
        {
            return await ReadAsync(listed, CustomerKeysFeature.Headers) with { Encryption = SeenVersion.CustomerKey };
        }
    }

    private async Task<SeenVersion> ReadAsync(S3ListedVersion listed, KeyValuePair<string, string>[] headers)
    {
        try
        {
            using S3Object read = await OpenAsync(HttpMethod.Get);
            SeenVersion seen = await DescribeAsync(listed, read);
            byte[] content = new byte[listed.Size];
            await read.Content.ReadExactlyAsync(content);
            Assert.True(content.AsSpan().SequenceEqual(run.Contents[seen.Write!.Value]), $"{store}: {seen} has other bytes than its own.");
            return seen;
        }
        catch (Exception failure) when (failure is IOException or S3Exception { Status: >= HttpStatusCode.InternalServerError })
        {
            using S3Object described = await OpenAsync(HttpMethod.Head);
            return await DescribeAsync(listed, described) with { IsLost = true };
        }

        Task<S3Object> OpenAsync(HttpMethod method) => store.Client.OpenObjectAsync(
            new S3Request(method, bucket, listed.Key).With("versionId", listed.Id).WithHeaders([.. headers, new("If-Match", listed.ETag)]),
            default);
    }

    private async Task<SeenVersion> DescribeAsync(S3ListedVersion listed, S3Object read)
    {
        string? write = read.FindHeader(Contents.Header);
        Assert.True(write is not null, $"{store}: {listed} has lost its metadata.");
        Dictionary<string, string> tags = [];
        if (read.FindHeader("x-amz-tagging-count") is not null)
        {
            tags = await store.Client.ReadTagsAsync(bucket, listed.Key, listed.Id, default);
        }

        return new SeenVersion(listed, int.Parse(write, CultureInfo.InvariantCulture))
        {
            Tags = string.Join('&', tags.Select(tag => $"{tag.Key}={tag.Value}")),
            Encryption = read.FindHeader("x-amz-server-side-encryption") ?? "",
            RetainUntil = read.FindHeader("x-amz-object-lock-retain-until-date") is { } end
                ? DateTimeOffset.Parse(end, CultureInfo.InvariantCulture)
                : null,
            IsHeld = read.FindHeader("x-amz-object-lock-legal-hold") == "ON",
        };
    }
}
