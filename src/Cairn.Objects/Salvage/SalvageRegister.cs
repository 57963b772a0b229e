using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>The copies of one register on all salvaged drives.</summary>
/// <remarks>Concurrency: one caller.</remarks>
internal sealed class SalvageRegister(SalvageLayout layout, RegisterKey key)
{
    private readonly int _partition = StoreLayout.PartitionOf(key);
    private readonly List<(SalvageDrive Drive, RegisterCopy Copy)> _copies = [];

    public RegisterKey Key => key;

    /// <summary>Whether the register keeps the last readable state of a lost version.</summary>
    public bool IsFallback => key.Space == RegisterSpace.Fallbacks;

    /// <summary>Whether rows are damaged, and too few intact copies remain to know what they held.</summary>
    public bool MayLackVersions =>
        _copies.Exists(held => !held.Copy.IsIntact)
        && !layout.HasReadQuorum(_copies.Where(held => held.Copy.IsIntact).Select(held => held.Drive), _partition);

    /// <summary>Reads the register from the drives that list it, and from those that should hold it.</summary>
    public async Task LoadAsync(IReadOnlySet<SalvageDrive> listers)
    {
        foreach (SalvageDrive drive in layout.Drives)
        {
            if (drive.Index is { } index && (listers.Contains(drive) || layout.IsMember(drive, _partition)))
            {
                _copies.Add((drive, await index.ReadRegisterAsync(key)));
            }
        }
    }

    /// <summary>Lists the values of all slots. Those that exist come in the order of their births.</summary>
    public async IAsyncEnumerable<JudgedValue> ListValuesAsync()
    {
        List<JudgedValue> nullValues = await JudgeAsync(VersionId.Null);
        Ballot[] births =
        [
            .. _copies.SelectMany(held => held.Copy.Slots).Where(slot => !slot.IsNull).Select(slot => slot.Birth)
                .Concat(nullValues.Select(value => value.Entry.Birth)).Distinct().Order(),
        ];

        // The newest version that exists is current, unless an undecided or unreadable one may be newer.
        bool isKnown = !MayLackVersions || _copies.Exists(held => held.Copy.IsIntact && held.Copy.Slots.Any());
        string? doubt = isKnown ? null : "The record of a newer version or of a delete may be lost.";
        int newest = births.Length - 1;
        for (; newest >= 0; newest--)
        {
            List<JudgedValue> values = await ReadAsync(births[newest]);
            if (values.Exists(value => value.Standing == VersionStanding.Current))
            {
                break;
            }

            doubt ??= values.Exists(value => value.Standing == VersionStanding.Undecided)
                ? SlotJudge.MayBeSuperseded
                : null;
        }

        for (int index = 0; index < births.Length; index++)
        {
            foreach (JudgedValue value in await ReadAsync(births[index]))
            {
                yield return value.Standing switch
                {
                    VersionStanding.Current when index != newest =>
                        value with { Standing = VersionStanding.Noncurrent },
                    VersionStanding.Current when doubt is not null => value.Doubt(doubt),
                    _ => value,
                };
            }
        }

        async Task<List<JudgedValue>> ReadAsync(Ballot birth) =>
            [.. await JudgeAsync(new VersionId(birth)), .. nullValues.Where(value => value.Entry.Birth == birth)];
    }

    /// <summary>
    /// Lists the encodings of a version with their drives. There are two after an interrupted re-encoding.
    /// </summary>
    public async Task<List<(RegisterEntry Entry, ShardSource[] Sources)>> ListEncodingsAsync(RegisterEntry version)
    {
        List<(SalvageDrive Drive, RegisterEntry Entry)> held = [];
        foreach ((SalvageDrive drive, RegisterCopy copy) in _copies)
        {
            held.AddRange((await copy.ReadSlotAsync(version.Slot)).Select(entry => (drive, entry)));
        }

        return
        [
            .. held.Select(other => other.Entry).Where(entry => entry.Birth == version.Birth && !entry.IsRemoved)
                .Prepend(version).DistinctBy(NamePieces).Select(entry => (entry, FindSources(entry))),
        ];

        ShardSource[] FindSources(RegisterEntry encoding)
        {
            IEnumerable<ShardSource> known =
                from other in held
                where other.Entry.Data.SequenceEqual(encoding.Data)
                orderby other.Entry.ShardIndex
                select new ShardSource(other.Drive, other.Entry.ShardIndex, IsGuess: false);
            IEnumerable<ShardSource> guessed =
                from drive in layout.Drives
                let index = layout.GuessShardIndex(drive, _partition)
                where index is not null
                select new ShardSource(drive, index.GetValueOrDefault(), IsGuess: true);
            return [.. known.Concat(guessed).DistinctBy(source => source.Drive)];
        }

        static string NamePieces(RegisterEntry entry) => string.Join(',', entry.Data);
    }

    private async Task<List<JudgedValue>> JudgeAsync(VersionId slot)
    {
        List<SlotWitness> witnesses = [];
        foreach ((SalvageDrive drive, RegisterCopy copy) in _copies)
        {
            IReadOnlyList<RegisterEntry> entries = await copy.ReadSlotAsync(slot);
            if (entries.Count > 0 || copy.IsIntact)
            {
                witnesses.Add(layout.Describe(drive, _partition, entries));
            }
        }

        return new SlotJudge(witnesses, layout.Rules).Judge();
    }
}
