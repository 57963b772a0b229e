using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Lists the cases for a prepared store.</summary>
/// <remarks>
/// Invariants: the drive, the file and the position of a case depend only on the seed and on its name. The IDs and the dates in the
/// files differ from run to run. A damage that cannot change any file of a kind, such as a flip in an empty file, makes no case.
/// </remarks>
/// <param name="store">The store to damage.</param>
/// <param name="otherStore">Provides the neighbor of a file that the store has only once.</param>
/// <param name="seed">Selects one of the possible matrices.</param>
internal sealed class CasePlanner(PreparedStore store, FolderImage otherStore, ulong seed)
{
    private const int Parity = 2;
    private const int BlockBytes = 4096;
    private const int EdgeBytes = 48;
    private const int MixedCases = 24;

    /// <summary>Most draws are within the parity, unless the files have so few blocks that none is.</summary>
    private const int MaxDraws = 200;

    /// <summary>Files with records have several kinds of blocks, so they get more than one flip.</summary>
    private const int FlipsOfRecords = 3;

    /// <summary>A flipped bit in the log is corrected, so only zeroed blocks make gaps.</summary>
    private const int ZeroesOfLog = 8;

    public static Random CreateRandom(ulong seed, string name) =>
        new(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{seed}/{name}"))));

    public IEnumerable<DamageCase> Plan(bool isKilled)
    {
        FileKind[] kinds = [.. store.Image.Files.Select(file => file.Kind).Where(kind => kind.Role != FileRole.Leftover).Distinct()];
        Assert.Empty(
            FileKind.All.Where(kind => kind is { IsOptional: false, Role: not FileRole.Leftover } && (isKilled || !kind.IsLeftByKill))
                .Except(kinds));

        string ending = isKilled ? "kill" : "stop";
        IEnumerable<DamageCase?> cases = PlanOneFile($"{(store.HasParity ? "one-of-four" : "single")}/{ending}", kinds);
        if (store.HasParity)
        {
            FileKind[] needed = [.. FileKind.All.Intersect(kinds).Where(kind => kind.IsOnDrive && kind.Role != FileRole.Disposable)];
            cases = cases.Concat(PlanAllDrives($"all-drives/{ending}", needed));
        }

        return cases.OfType<DamageCase>();
    }

    private IEnumerable<DamageCase?> PlanOneFile(string prefix, FileKind[] kinds)
    {
        yield return new DamageCase($"{prefix}/nothing", []);
        foreach (FileKind kind in kinds)
        {
            foreach (DamageKind damage in Enum.GetValues<DamageKind>())
            {
                int count = damage switch
                {
                    DamageKind.Flip when kind.HoldsRecords => FlipsOfRecords,
                    DamageKind.Zero when kind.Role == FileRole.Log => ZeroesOfLog,
                    _ => 1,
                };
                for (int number = 1; number <= count; number++)
                {
                    yield return Draw(
                        $"{prefix}/{kind.Name}/{NameOf(damage)}{(number > 1 ? number : "")}",
                        random => [TryDamage(kind, damage, place: null, random)]);
                }
            }
        }
    }

    private IEnumerable<DamageCase?> PlanAllDrives(string prefix, FileKind[] kinds)
    {
        string[] drives = store.Folder.DriveNames;
        foreach (FileKind kind in kinds.Where(kind => kind.HoldsRecords))
        {
            foreach (DamageKind damage in (DamageKind[])[DamageKind.Flip, DamageKind.Zero])
            {
                yield return Draw(
                    $"{prefix}/{kind.Name}/{NameOf(damage)}",
                    random => [.. drives.Select(drive => TryDamage(kind, damage, drive, random))]);
            }
        }

        for (int number = 1; number <= MixedCases; number++)
        {
            yield return Draw($"{prefix}/mixed/{number}", random =>
            [
                .. drives.Zip(
                    Shuffle(kinds, random),
                    (drive, kind) => TryDamage(kind, Shuffle(Enum.GetValues<DamageKind>(), random)[0], drive, random)),
            ]);
        }
    }

    private DamageCase? Draw(string name, Func<Random, FileDamage?[]> draw)
    {
        Random random = CreateRandom(seed, name);
        for (int attempt = 0; attempt < MaxDraws; attempt++)
        {
            FileDamage?[] drawn = draw(random);
            if (drawn is [var only])
            {
                return only is null ? null : new DamageCase(name, [only]);
            }

            FileDamage[] files = [.. drawn.OfType<FileDamage>()];
            if (files.Length == drawn.Length && IsWithinParity(files))
            {
                return new DamageCase(name, files);
            }
        }

        return null;
    }

    private bool IsWithinParity(FileDamage[] files) =>
        files.SelectMany(file => file.FindRecords(store.Contents.Records)).CountBy(record => record).All(hits => hits.Value <= Parity);

    private FileDamage? TryDamage(FileKind kind, DamageKind damage, string? place, Random random) =>
        Shuffle(store.Image.Files.Where(file => file.Kind == kind && (place is null || file.Place == place)), random)
            .Select(file => TryDamage(file, damage, random))
            .FirstOrDefault(found => found is not null && (found.Content is null || IsOther(found.File, found.Content)));

    private FileDamage? TryDamage(StoredFile file, DamageKind damage, Random random)
    {
        int used = file.UsedBytes;
        int position = random.Next(used);
        int edge = random.Next(EdgeBytes);
        bool hasEdges = used > 2 * EdgeBytes && (file.Kind.HoldsRecords || file.Kind.Role == FileRole.Bookkeeping);
        return damage switch
        {
            DamageKind.Delete => new FileDamage(file, damage, null, "deleted"),
            DamageKind.Older => Replace(FindOlder(file, random), "the earlier"),
            DamageKind.Neighbor => Replace(FindNeighbor(file, store.Image, random), "the neighbor")
                ?? Replace(FindNeighbor(file, otherStore, random), "another store's"),
            _ when used == 0 => null,
            DamageKind.Flip => Flip(position),
            DamageKind.FlipFirst => hasEdges ? Flip(edge) : null,
            DamageKind.FlipLast => hasEdges ? Flip(used - 1 - edge) : null,
            DamageKind.Zero => Zero(position / BlockBytes * BlockBytes),
            DamageKind.Truncate => new FileDamage(file, damage, file.Content[..position], $"truncated to {position} bytes"),
            _ => new FileDamage(file, damage, [], "emptied"),
        };

        FileDamage? Replace(StoredFile? source, string origin) =>
            source is null ? null : new FileDamage(file, damage, source.Content, $"replaced by {origin} {source.Path}");

        FileDamage Flip(int offset)
        {
            byte[] content = [.. file.Content];
            int bit = random.Next(8);
            content[offset] ^= (byte)(1 << bit);
            return new FileDamage(file, damage, content, $"bit {bit} of byte {offset} flipped");
        }

        FileDamage Zero(int offset)
        {
            byte[] content = [.. file.Content];
            content.AsSpan(offset, Math.Min(BlockBytes, content.Length - offset)).Clear();
            return new FileDamage(file, damage, content, $"the block at {offset} zeroed");
        }
    }

    /// <summary>Prefers an earlier state of the same file to a file that the node has removed since.</summary>
    private StoredFile? FindOlder(StoredFile file, Random random) =>
        Shuffle(store.Images.SelectMany(image => image.Files), random)
            .Where(old => old.Place == file.Place && old.Content.Length > 0 && old.Kind == file.Kind && IsOther(file, old.Content))
            .Where(old => old.Path == file.Path || store.Image.Files.All(present => present.Path != old.Path))
            .MaxBy(old => old.Path == file.Path);

    /// <summary>Prefers another drive, and there the file with the same name.</summary>
    private static StoredFile? FindNeighbor(StoredFile file, FolderImage image, Random random) =>
        Shuffle(image.Files.Where(other => other.Kind == file.Kind && IsOther(file, other.Content)), random)
            .MaxBy(other => (other.Place != file.Place, other.Name == file.Name));

    private static bool IsOther(StoredFile file, byte[] content) => !content.AsSpan().SequenceEqual(file.Content);

    private static T[] Shuffle<T>(IEnumerable<T> items, Random random)
    {
        T[] shuffled = [.. items];
        random.Shuffle(shuffled);
        return shuffled;
    }

    private static string NameOf(DamageKind damage) => JsonNamingPolicy.KebabCaseLower.ConvertName(damage.ToString());
}
