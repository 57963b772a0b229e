using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Healing;

/// <summary>Names the lost ranges of this node's drives that no other drive can restore, and gives them up for an operator.</summary>
/// <remarks>See: docs/design/lost-ranges.md.</remarks>
internal sealed class DamagedRanges(StoreEngine engine)
{
    public const string NoEarlierState = "A lost record has no earlier state.";

    /// <summary>The list names at most this many keys of each range.</summary>
    private const int MaxKeys = 1000;

    private const int MaxConcurrentChanges = 256;
    private const int IdDigits = 16;
    private const char KeySeparator = '-';

    private readonly RecordNames _names = new(new BucketWalk(engine));

    /// <summary>Describes the ranges, or only those that concern keys with a prefix.</summary>
    public async Task<List<string>> DescribeAsync(RegisterKey? prefix = null)
    {
        List<string> names = [];
        foreach ((_, LostRange range) in Find().Where(found => prefix is not { } key || found.Range.Overlaps(key)))
        {
            names.Add(await DescribeRangeAsync(range));
        }

        return names;
    }

    public async Task<string> DescribeRangeAsync(LostRange range)
    {
        if (range.IsOfChangeLog)
        {
            return "segments of the change log";
        }

        string? first = range.FollowsDocuments ? null : await DescribeBoundAsync(range.First);
        return $"{(range.IsOfHeads ? "records" : "older versions")} from {first ?? "the start"} "
            + $"to {await DescribeBoundAsync(range.Keys.Upper) ?? "the end"}";
    }

    /// <summary>Lists each range, followed by the keys in it that are known to be damaged.</summary>
    public async Task<List<LostVersion>> ListAsync(CancellationToken cancellationToken)
    {
        List<LostVersion> entries = [];
        HashSet<RegisterKey> listed = [];
        foreach ((LocalDrive drive, LostRange range) in Find())
        {
            string id = IdOf(drive, range);
            Remedy giveUp = new("admin lost give-up", [id]) { MayReviveData = true };
            entries.Add(new LostVersion(id, await DescribeRangeAsync(range), VersionId.Null, LossKind.Damaged)
            {
                Bucket = "",
                Remedy = await FindRefusalAsync(range, cancellationToken) is null ? giveUp : giveUp with { Arguments = [id, "--force"] },
            });
            int number = 0;
            foreach (MissedWrite line in (await drive.ListDamagedAsync(range, null, MaxKeys, cancellationToken)).Value ?? [])
            {
                if (listed.Add(line.Key) && await drive.IsUnknownAsync(line.Key, slot: null, isChange: false) is { Value: true })
                {
                    string keyId = string.Create(CultureInfo.InvariantCulture, $"{id}{KeySeparator}{++number}");
                    entries.Add(await DescribeAsync(keyId, line.Key));
                }
            }
        }

        return entries;
    }

    /// <summary>Makes the drive trust what is left in a range. Missing records then count as deleted.</summary>
    /// <returns>Whether the ID is that of a range or of a key in one, and why nothing was changed, if so.</returns>
    public async Task<(bool IsKnown, string? Refusal)> TryGiveUpAsync(
        string id, bool reverts, bool isForced, CancellationToken cancellationToken)
    {
        string rangeId = id.Split(KeySeparator)[0];
        bool isOfKey = rangeId != id;
        if (Find().Where(found => IdOf(found.Drive, found.Range) == rangeId).ToArray() is not [var (drive, range), ..])
        {
            // The keys of a range end with it.
            return (isOfKey && rangeId.Length == IdDigits && !reverts, null);
        }

        string? refusal = reverts ? NoEarlierState
            : isOfKey ? $"Upload the object again, delete it, or give up its whole range, which has the ID {rangeId}."
            : isForced ? null
            : await FindRefusalAsync(range, cancellationToken);
        if (refusal is not null || await TryEndAsync(drive, range, cancellationToken))
        {
            return (true, refusal);
        }

        return (true, "The drive does not accept writes. Try again when it does.");
    }

    private static bool MayHold(LostRange range, RegisterSpace space) =>
        range.IsOfHeads && range.Overlaps(RegisterKey.Of(space, default, []));

    private static async Task<bool> TryEndAsync(LocalDrive drive, LostRange range, CancellationToken cancellationToken)
    {
        RegisterKey? after = null;
        while (await drive.ListDamagedAsync(range, after, MaxConcurrentChanges, cancellationToken) is { IsOk: true } page)
        {
            if (page.Value.Count == 0)
            {
                return await drive.Damage.EndAsync(range) == DriveFault.None;
            }

            DriveFault[] faults = await Task.WhenAll(page.Value.Select(line => drive.Damage.ConfirmAsync(line.Key).AsTask()));
            if (faults.Any(fault => fault != DriveFault.None))
            {
                break;
            }

            after = page.Value[^1].Key;
        }

        return false;
    }

    private IEnumerable<(LocalDrive Drive, LostRange Range)> Find()
    {
        foreach (DriveBay bay in engine.Damage.Bays)
        {
            if (bay.Drive is { Damage.IsEmpty: false } drive)
            {
                bool isOnlyDrive = drive.Damage.IsOnlyDrive();
                foreach (LostRange range in drive.Damage.Ranges.Where(range => isOnlyDrive ? !range.IsOfStatus : drive.Damage.LacksSources))
                {
                    yield return (drive, range);
                }
            }
        }
    }

    private async Task<string?> FindRefusalAsync(LostRange range, CancellationToken cancellationToken)
    {
        if (MayHold(range, RegisterSpace.Documents) || MayHold(range, RegisterSpace.Buckets))
        {
            return "The range may have held buckets, users, policies or settings. Lost ones will count as never set, and older "
                + "states may return. Only 'cairn salvage' can read the objects of a lost bucket, so run it first. Add --force, and "
                + "then check the settings.";
        }

        IReadOnlyList<BucketEntry>? buckets = await new BucketWalk(engine).TryListAsync(cancellationToken);
        bool mayHaveLocks = buckets?.Any(bucket => bucket.Record is not { Lock: null }
            && (bucket.Id is not { } id || range.Overlaps(RegisterKey.Of(RegisterSpace.Objects, id, [])))) != false;
        return mayHaveLocks
            ? "The range may have held retentions and legal holds, which would no longer apply. Add --force, and then set them again."
            : null;
    }

    private async Task<LostVersion> DescribeAsync(string id, RegisterKey key) =>
        new(id, await _names.DescribeAsync(key), VersionId.Null, LossKind.Damaged)
        {
            Bucket = await _names.FindAsync(key.Bucket),
            Key = key.Space == RegisterSpace.Objects ? Encoding.UTF8.GetString(key.Name.Span) : null,
        };

    // A bound need not be a whole key, so only the text before its first NUL is shown.
    private async Task<string?> DescribeBoundAsync(ReadOnlyMemory<byte> bound)
    {
        if (bound.IsEmpty || RegisterSpaces.Find((RegisterSpace)bound.Span[0]) is not { } space)
        {
            return null;
        }

        byte[] padding = new byte[Math.Max(0, RegisterKey.HeaderSize - bound.Length)];
        RegisterKey key = RegisterKey.FromEncoded([.. bound.Span, .. padding]);
        byte[] name = [.. key.Name.ToArray().TakeWhile(value => value != 0)];
        return await _names.DescribeAsync(RegisterKey.Of(space.IsOfBucket ? RegisterSpace.Objects : key.Space, key.Bucket, name));
    }

    private static string IdOf(LocalDrive drive, LostRange range) => XxHash3
        .HashToUInt64([.. Encoding.UTF8.GetBytes($"{drive.Id}{range.Ballot}"), (byte)range.Keys.Family, .. range.Keys.Lower.Span])
        .ToString("x16", CultureInfo.InvariantCulture);
}
