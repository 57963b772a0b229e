using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;

namespace Cairn.Objects.Records;

/// <summary>Lists the records of a space that belongs to no bucket, by name: buckets, documents.</summary>
internal sealed class RecordLister(RegisterQuorum registers, RegisterSpace space)
{
    /// <param name="prefix">Only names that start so.</param>
    /// <param name="after">Only names behind this one; empty: from the first.</param>
    /// <param name="limit">Most records.</param>
    /// <param name="describe">Makes of a name and its value what is listed.</param>
    /// <param name="cancellationToken">There is no page.</param>
    /// <returns>The records, and the name to go on behind (null at the end); or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<(IReadOnlyList<T> Records, string? Next)>> ListAsync<T>(
        string prefix, string after, int limit, Func<string, RegisterValue, T> describe, CancellationToken cancellationToken)
    {
        List<T> records = [];
        if (limit <= 0)
        {
            return (records, null);
        }

        string last = after;
        byte[] prefixBytes = Encoding.UTF8.GetBytes(prefix);
        while (true)
        {
            ListRequest request = new()
            {
                Space = space,
                IsStrict = true,
                Bucket = default,
                Prefix = prefixBytes,
                From = last.Length == 0 ? default : RegisterNames.After(Encoding.UTF8.GetBytes(last)),
                Limit = Math.Min(limit - records.Count + 1, ListLimits.MostEntries),
            };
            ObjectResult<RegisterPage> page = await registers.ListAsync(request, cancellationToken);
            if (page.Error != ObjectError.None)
            {
                return page.Error;
            }

            foreach (RegisterRow row in page.Value!.Rows)
            {
                if (records.Count == limit)
                {
                    return (records, last);
                }

                last = Encoding.UTF8.GetString(row.Name.Span);
                records.Add(describe(last, row.Values[0]));
            }

            if (page.Value.IsEnd)
            {
                return (records, null);
            }
        }
    }
}
