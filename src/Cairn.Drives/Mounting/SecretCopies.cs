using System.Text;
using Cairn.Drives.Format;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>The copies of a small secret file, which only their owner may read.</summary>
/// <remarks>
/// Invariants: no folder is created, so an unmounted drive stays empty. A copy that cannot be read is never changed.
/// Failure: a copy whose device fails or hangs is skipped. One that fails its checksum comes after all others.
/// </remarks>
public sealed class SecretCopies(IReadOnlyList<string> files, TimeProvider time)
{
    /// <summary>The name of a spare key's file is this prefix, followed by the store's ID.</summary>
    public const string SpareKeyPrefix = ".cairn-spare-key-";

    public static SecretCopies OnDrives(IEnumerable<string> drives, string name, TimeProvider time) =>
        new([.. drives.Select(drive => Path.Join(drive, DriveFolders.Documents, name))], time);

    /// <summary>Returns the distinct contents, the newest first.</summary>
    /// <param name="onDamage">Receives the path of each copy that is damaged or has been deleted.</param>
    public async Task<string[]> ReadAsync(Action<string>? onDamage = null)
    {
        (bool IsDamaged, string? Text, DateTime Time)[] copies = await ForEachAsync(Examine);
        foreach (string file in files.Where((_, index) => copies[index].IsDamaged))
        {
            onDamage?.Invoke(file);
        }

        return
        [
            .. copies.OrderBy(copy => copy.IsDamaged).ThenByDescending(copy => copy.Time)
                .Select(copy => copy.Text).OfType<string>().Distinct(),
        ];
    }

    /// <summary>Returns whether at least one copy has the text durably.</summary>
    public async Task<bool> TryPutAsync(string text) => (await ForEachAsync(file => TryPut(file, text))).Contains(true);

    /// <summary>Returns whether no copy is left.</summary>
    public async Task<bool> TryDeleteAsync() => !(await ForEachAsync(Delete)).Contains(false);

    private static (bool IsDamaged, string? Text, DateTime Time) Examine(string file)
    {
        bool isDamaged = SecretFile.Check(file) == SecretState.Changed;
        string? text = Read(file);
        if (isDamaged && text is null)
        {
            // An older release deletes a secret without its checksum, so a missing one is reported only once.
            SecretFile.TryDeleteChecksum(file);
        }

        return (isDamaged, text, File.GetLastWriteTimeUtc(file));
    }

    private static string? Read(string file) => PathStatus.IsFile(file) ? File.ReadAllText(file) : null;

    private static bool TryPut(string file, string text)
    {
        bool hasFolder = PathStatus.IsFolder(Path.GetDirectoryName(file)!);
        if (hasFolder && Read(file) != text)
        {
            SecretFile.Put(file, Encoding.UTF8.GetBytes(text));
        }
        else if (hasFolder && SecretFile.Check(file) != SecretState.Intact)
        {
            SecretFile.TryPutChecksum(file, isKnownRight: true);
        }

        return hasFolder;
    }

    private static bool Delete(string file)
    {
        if (Read(file) is not null)
        {
            SecretFile.TryDeleteChecksum(file);
            File.Delete(file);
            LinuxCalls.SyncDirectory(Path.GetDirectoryName(file)!);
        }

        return true;
    }

    private Task<T[]> ForEachAsync<T>(Func<string, T> work)
        where T : struct => Task.WhenAll(files.Select(async file =>
    {
        try
        {
            return await DriveThreads.RunOnceAsync(() => work(file), default, DriveProber.AnswerLimit, time);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }));
}
