using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Uploads objects in parts, whose ETags are no MD5, and aborts uploads.</summary>
internal sealed class MultipartFeature : Feature
{
    public override string[] Covers =>
        ["s3 CreateMultipartUpload", "s3 UploadPart", "s3 UploadPartCopy", "s3 CompleteMultipartUpload", "s3 AbortMultipartUpload"];

    public override bool TryShape(ClientWrite write)
    {
        write.IsMultipart = true;

        // Most uploads have one small part, because every later step reads the object again.
        if (Run.Chance(5))
        {
            write.UseTwoParts();
        }

        return true;
    }

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        SeenVersion[] readable =
            Array.FindAll(store.View.Versions, version => !version.IsMarker && version.CanBeCopied && store.CanCopy(version));
        if (Run.Chance(30) && readable.Length > 0)
        {
            await CopyAsync(store, Run.Pick(readable));
            return true;
        }

        ClientWrite write = new(Run, store);
        S3Upload other = await store.Client.CreateUploadAsync(FeatureRun.Bucket, write.Key, default);
        bool isWritten = await write.SendAsync(this);
        await store.Client.AbortUploadAsync(other, default);
        return isWritten;
    }

    private async Task CopyAsync(ModelStore store, SeenVersion source)
    {
        string key = Run.Pick(FeatureRun.Keys);
        await QuotasFeature.LiftAsync(Run, store);
        await ClientWrite.AwaitNewSecondAsync(store, key, source.Write);
        Run.Log($"{store}: copy {source} into a part of {key}");
        S3Upload upload = await store.Client.CreateUploadAsync(FeatureRun.Bucket, key, [new(Contents.Header, $"{source.Write}")], default);
        S3Request request = new S3Request(HttpMethod.Put, FeatureRun.Bucket, key).With("partNumber", "1").With("uploadId", upload.Id)
            .WithHeaders([new("x-amz-copy-source", $"/{FeatureRun.Bucket}/{source.Key}?versionId={source.Listed.Id}")]);
        using HttpResponseMessage response = await store.Client.SendRequestAsync(request, default);
        XElement result = XElement.Parse(await response.Content.ReadAsStringAsync());
        await store.Client.CompleteUploadAsync(upload, [result.Element(result.Name.Namespace + "ETag")!.Value], default);
        await ClientWrite.ExpectCurrentAsync(store, key, source.Write!.Value);
    }
}
