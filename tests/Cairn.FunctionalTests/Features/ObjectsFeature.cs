using System.Text;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Clients write, edit, copy, tag and delete objects. Every seed has this feature.</summary>
internal sealed class ObjectsFeature : Feature
{
    public override string[] Covers => ["s3 PutObject", "s3 CopyObject", "s3 PutObjectTagging", "s3 DeleteObject", "s3 DeleteObjects"];

    public override int StepCount => 10 + Run.Features.Length;

    public override async Task StartAsync()
    {
        await new ClientWrite(Run, Home).SendAsync();
        await new ClientWrite(Run, Home).SendAsync();
    }

    public override Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        SeenVersion[] readable = Array.FindAll(store.View.CurrentObjects, current => current.CanBeCopied);
        if (readable.Length == 0 || Run.Chance(45))
        {
            return new ClientWrite(Run, store).SendAsync();
        }

        return Run.Pick<Func<ModelStore, SeenVersion, Task<bool>>>(EditAsync, CopyAsync, TagAsync, DeleteAsync, DeleteAsync)(
            store, Run.Pick(readable));
    }

    /// <summary>Writes new bytes with all the metadata of the present object, as an editor does.</summary>
    private async Task<bool> EditAsync(ModelStore store, SeenVersion current)
    {
        ClientWrite write = new(Run, store) { Key = current.Key };
        foreach ((string name, string value) in (await store.Client.DescribeObjectAsync(FeatureRun.Bucket, current.Key, default))!.Metadata)
        {
            write.Headers[$"x-amz-meta-{name}"] = value;
        }

        Run.Log($"{store}: edit {current}");
        return await write.SendAsync(current.Encryption.Length > 0 ? Run.Find<ManagedKeysFeature>() : null);
    }

    private async Task<bool> CopyAsync(ModelStore store, SeenVersion source)
    {
        if (!store.CanCopy(source))
        {
            return false;
        }

        string key = Run.Pick(Array.FindAll(FeatureRun.Keys, other => other != source.Key));
        await QuotasFeature.LiftAsync(Run, store);
        await ClientWrite.AwaitNewSecondAsync(store, key, source.Write);
        Run.Log($"{store}: copy {source} to {key}");
        await store.Client.CopyObjectAsync((FeatureRun.Bucket, source.Key), (FeatureRun.Bucket, key), [], default);
        Assert.Equal(source.Tags, (await ClientWrite.ExpectCurrentAsync(store, key, source.Write!.Value)).Tags);
        return true;
    }

    private async Task<bool> TagAsync(ModelStore store, SeenVersion current)
    {
        Run.Log($"{store}: tag {current}");
        byte[] tags = Encoding.UTF8.GetBytes($"<Tagging><TagSet><Tag><Key>step</Key><Value>{Run.Step}</Value></Tag></TagSet></Tagging>");
        Assert.Null(await store.TrySendAsync(new S3Request(HttpMethod.Put, FeatureRun.Bucket, current.Key) { Body = tags }
            .With("tagging", "")));
        SeenVersion tagged = current with { Tags = $"step={Run.Step}" };
        await store.ExpectAsync(new Permit { MayAmend = amended => amended == tagged, Reread = key => key == current.Key });
        Assert.Equal(tagged, store.View.FindCurrent(current.Key));
        return true;
    }

    private async Task<bool> DeleteAsync(ModelStore store, SeenVersion current)
    {
        Run.Log($"{store}: delete {current.Key}");
        if (Run.Chance(50))
        {
            await store.Client.DeleteObjectAsync(FeatureRun.Bucket, current.Key, default);
        }
        else
        {
            Assert.Empty(await store.Client.DeleteObjectsAsync(FeatureRun.Bucket, [current.Key], default));
        }

        await store.ExpectAsync(new Permit { Reread = key => key == current.Key }.WithDeletes(store.View, key => key == current.Key));
        Assert.Null(store.View.FindCurrent(current.Key));
        return true;
    }
}
