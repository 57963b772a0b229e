using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>Looks through the versions of one key for something that only their records tell.</summary>
/// <remarks>Cost: reads versions until it finds one, which matters where a key has thousands.</remarks>
internal sealed class KeyVersions(RegisterQuorum registers)
{
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The object.</param>
    /// <param name="isWanted">Told the versions from the newest down.</param>
    /// <param name="oldest">Versions that were born before are not looked at.</param>
    /// <param name="cancellationToken">Nothing changes.</param>
    /// <returns>The first version that is wanted, or null; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<RegisterValue?>> FindAsync(
        BucketId bucket, string key, Predicate<RegisterValue> isWanted, Ballot oldest, CancellationToken cancellationToken)
    {
        byte[] name = Encoding.UTF8.GetBytes(key);
        ListRequest walk = new()
        {
            Space = RegisterSpace.Objects,
            Bucket = bucket,
            Prefix = name,
            From = name,
            AllVersions = true,
            Limit = ListLimits.WalkEntries,
        };
        while (true)
        {
            ObjectResult<RegisterPage> rows = await registers.ListAsync(walk, cancellationToken);
            if (rows.Error != ObjectError.None)
            {
                return rows.Error;
            }

            if (rows.Value!.Rows.Count == 0 || !rows.Value.Rows[0].Name.Span.SequenceEqual(name))
            {
                return new ObjectResult<RegisterValue?>(ObjectError.None, null);
            }

            RegisterRow row = rows.Value.Rows[0];
            foreach (RegisterValue value in row.Values)
            {
                if (isWanted(value))
                {
                    return value;
                }
            }

            if (!row.IsCut || row.Values[^1].Birth < oldest)
            {
                return new ObjectResult<RegisterValue?>(ObjectError.None, null);
            }

            walk = walk with { OlderThan = row.Values[^1].Birth };
        }
    }
}
