using Cairn.Client.Admin;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Shares a version by the ID that the listing shows, wherever that version came from.</summary>
internal sealed class SharesFeature : Feature
{
    public override string[] Covers => ["admin CreateShare"];

    public override async Task<bool> StepAsync()
    {
        SeenVersion[] readable = Array.FindAll(Home.View.Versions, version => !version.IsMarker && version.CanBeCopied);
        if (readable.Length == 0)
        {
            return false;
        }

        SeenVersion version = Run.Pick(readable);
        Run.Log($"home: share {version}");
        using AdminClient owner = new(Home.Owner);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        ShareRequest request = new() { Bucket = FeatureRun.Bucket, Key = version.Key, Version = version.Listed.Id, Seconds = 3600 };
        ShareReceipt link = await owner.CreateShareAsync(request, default);
        Assert.Equal(Run.Contents[version.Write!.Value], await http.GetByteArrayAsync(new Uri(link.Url)));
        return true;
    }
}
