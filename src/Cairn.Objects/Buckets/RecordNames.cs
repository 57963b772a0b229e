using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>Tells what operators call a record: registers have the id of their bucket, and not its name.</summary>
/// <remarks>Concurrency: any caller. Failure: where the buckets cannot be listed now, the id stands for the name.</remarks>
internal sealed class RecordNames(BucketWalk buckets)
{
    private volatile Dictionary<BucketId, string> _names = [];

    public async ValueTask<string> DescribeAsync(RegisterKey key) => RegisterSpaces.Find(key.Space) is { } space
        ? space.Describe(space.IsOfBucket ? await FindAsync(key.Bucket) : "", key.Name)
        : $"a record written by a newer release ({(char)key.Space}/{Encoding.UTF8.GetString(key.Name.Span)})";

    public async ValueTask<string> FindAsync(BucketId bucket)
    {
        if (!_names.ContainsKey(bucket) && await buckets.TryListAsync(CancellationToken.None) is { } found)
        {
            _names = found.Where(entry => entry.Id is not null)
                .ToDictionary(entry => entry.Id!.Value, entry => entry.Name);
        }

        return _names.GetValueOrDefault(bucket, $"removed bucket {bucket.Value:x16}");
    }

    /// <summary>Makes the jobs of a store report the records that they skip under these names.</summary>
    public static void UseFor(StoreEngine engine)
    {
        RecordNames names = new(new BucketWalk(engine));
        engine.Jobs.DescribeAsync = record => record is RegisterKey key ? names.DescribeAsync(key) : new($"{record}");
    }
}
