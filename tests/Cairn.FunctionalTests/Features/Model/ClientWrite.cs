using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A client's upload of new content. The enabled features shape it, so that encryption, parts and locks meet.</summary>
internal sealed class ClientWrite(FeatureRun run, ModelStore store)
{
    /// <summary>Most objects have the same size, so that a tool cannot tell them apart by it.</summary>
    private const int SmallBytes = 40;

    private const int PartBytes = 5 << 20;

    public ModelStore Store => store;

    public string Key { get; init; } = run.Pick(FeatureRun.Keys);

    public int SizeBytes { get; set; } = run.Chance(15) ? Contents.LargeBytes : SmallBytes;

    public Dictionary<string, string> Headers { get; } = [];

    public string Encryption { get; private set; } = "";

    public bool IsMultipart { get; set; }

    public bool TryEncrypt(string kind, params KeyValuePair<string, string>[] headers)
    {
        if (Encryption.Length > 0)
        {
            return false;
        }

        Encryption = kind;
        Array.ForEach(headers, header => Headers[header.Key] = header.Value);
        return true;
    }

    public void UseTwoParts() => SizeBytes = PartBytes + SmallBytes;

    /// <param name="first">A feature that must shape the write.</param>
    /// <returns>False if the bucket's quota has refused the write.</returns>
    public async Task<bool> SendAsync(Feature? first = null)
    {
        Feature[] features = [.. run.Features.Where(feature => feature == first || run.Chance(20)).OrderBy(feature => feature != first)];
        string[] shapes = [.. features.Where(feature => feature.TryShape(this)).Select(feature => feature.Name)];
        int write = run.Contents.Add(SizeBytes);
        string tags = run.Chance(25) ? $"tag={write}" : "";
        Headers[Contents.Header] = $"{write}";
        if (tags.Length > 0)
        {
            Headers["x-amz-tagging"] = tags;
        }

        run.Log($"{store}: put {Key} #{write}, {SizeBytes} bytes {string.Join(' ', shapes)}");
        try
        {
            await UploadAsync(run.Contents[write]);
        }
        catch (S3Exception refusal) when (store.View.IsFull && refusal.Code == QuotasFeature.Refusal)
        {
            await QuotasFeature.LiftAsync(run, store);
            return false;
        }

        run.Used.UnionWith(shapes);
        SeenVersion written = await ExpectCurrentAsync(store, Key, write);
        Assert.Equal((tags, Encryption), (written.Tags, written.Encryption));
        Assert.True(
            written.IsLocked || !(store.View.HasDefaultRetention || shapes.Contains("Locks")), $"{store}: {written} is not locked.");
        return true;
    }

    /// <summary>Waits until a listing can tell a copy of the same content from the key's null version.</summary>
    public static Task AwaitNewSecondAsync(ModelStore store, string key, int? write) => Waiting.UntilAsync(() => Task.FromResult(
        store.View[key].Any(old => old.IsNull && old.Write == write
            && old.Listed.ModifiedAt.ToUnixTimeSeconds() == DateTimeOffset.UtcNow.ToUnixTimeSeconds())
            ? "The second does not end."
            : null));

    /// <summary>Checks that a write has added one version, which is now current.</summary>
    public static async Task<SeenVersion> ExpectCurrentAsync(ModelStore store, string key, int write)
    {
        Difference difference = await store.ExpectAsync(
            new Permit { MayAdd = added => added.Key == key && added.Write == write, Reread = other => other == key });
        SeenVersion written = Assert.Single(difference.Added);
        Assert.Equal(written, store.View.FindCurrent(key));
        return written;
    }

    private async Task UploadAsync(byte[] content)
    {
        if (!IsMultipart)
        {
            await store.Client.PutObjectAsync(FeatureRun.Bucket, Key, content, Headers, default);
            return;
        }

        S3Upload upload = await store.Client.CreateUploadAsync(FeatureRun.Bucket, Key, Headers, default);
        List<string> tags = [];
        for (int offset = 0; offset < content.Length; offset += PartBytes)
        {
            ReadOnlyMemory<byte> part = content.AsMemory(offset, Math.Min(PartBytes, content.Length - offset));
            S3Request request = new S3Request(HttpMethod.Put, FeatureRun.Bucket, Key) { Body = part }
                .With("partNumber", $"{tags.Count + 1}").With("uploadId", upload.Id)
                .WithHeaders(Encryption == SeenVersion.CustomerKey ? CustomerKeysFeature.Headers : []);
            using HttpResponseMessage response = await store.Client.SendRequestAsync(request, default);
            tags.Add(response.Headers.ETag!.Tag);
        }

        await store.Client.CompleteUploadAsync(upload, tags, default);
    }
}
