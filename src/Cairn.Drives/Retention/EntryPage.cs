using Cairn.Drives.Index;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Retention;

/// <summary>One page of a scan of all entries of a drive, including those of buckets that do not exist.</summary>
/// <remarks>
/// Noncurrent versions come first, because dropping a current version moves the next one into its register's head,
/// where the scan would miss it. Damaged rows are skipped, because no reader can see their entries either.
/// </remarks>
public sealed class EntryPage
{
    private const int PageRows = 512;
    private const long PageBytes = 8 << 20;

    private readonly List<(RegisterKey Key, RegisterEntry Entry)> _entries = [];
    private IndexFamily _family;
    private byte[] _after = [];

    private EntryPage()
    {
    }

    public IReadOnlyList<(RegisterKey Key, RegisterEntry Entry)> Entries => _entries;

    public bool IsLast { get; private init; }

    internal static async ValueTask<EntryPage> ReadAsync(IDriveIndex index, EntryPage? previous)
    {
        IndexFamily family = previous?._family ?? IndexFamily.Versions;
        List<(byte[] Key, byte[] Row)> rows =
            await IndexPage.ReadAsync(index, family, previous?._after ?? [], PageRows, PageBytes);
        if (rows.Count == 0)
        {
            return new EntryPage { _family = IndexFamily.Heads, IsLast = family == IndexFamily.Heads };
        }

        EntryPage page = new() { _family = family, _after = rows[^1].Key };
        foreach ((byte[] key, byte[] row) in rows.Where(found => RowSeal.IsIntact(family, found.Key, found.Row)))
        {
            bool isHead = family == IndexFamily.Heads;
            RegisterKey register = RegisterKey.FromEncoded(isHead ? key : VersionRow.RegisterOf(key).ToArray());
            foreach (StoredEntry entry in isHead ? RegisterHead.Decode(key, row).Entries : [VersionRow.Decode(key, row)])
            {
                page._entries.Add((register, entry.ToRegisterEntry()));
            }
        }

        return page;
    }
}
