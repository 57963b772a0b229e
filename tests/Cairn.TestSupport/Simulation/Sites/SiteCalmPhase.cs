using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>The requests that sites must serve after all faults: each takes a write, which all then return.</summary>
internal static class SiteCalmPhase
{
    public static async Task RunAsync(SimFederation federation, string bucket)
    {
        List<(string Key, Content Content)> written = [];
        foreach (SimSite site in federation.Sites)
        {
            Content content = federation.Contents.Create(federation.World.Random.Pick([100, 5000]));
            PutRequest request = new() { Bucket = bucket, Key = "calm/" + site.Name };
            ObjectResult<PutReceipt> put = await federation.PutAsync(site, request, content);
            if (!put.IsOk)
            {
                throw federation.World.Fail($"{site.Name} fails a write with {put.Error} although there is no fault.");
            }

            written.Add((request.Key, content));
        }

        foreach (SimSite site in federation.Sites)
        {
            foreach ((string key, Content content) in written)
            {
                await federation.AwaitAsync(
                    async () => (await SimFederation.ReadAsync(site, bucket, key))?.SequenceEqual(content.Bytes) is true,
                    () => $"{site.Name} does not return {key}, which was written in the calm phase.");
            }
        }
    }
}
