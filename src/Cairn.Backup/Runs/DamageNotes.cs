using Cairn.Backup.Format;

namespace Cairn.Backup.Runs;

/// <summary>Empty files through which a verification passes the names of damaged packs to the next run.</summary>
/// <remarks>
/// Invariant: a note only causes a pack to be read again, so a wrong or stale note does no harm.
/// Failure: a target that refuses the change is reported, because a read-only backup must still be verifiable.
/// </remarks>
internal sealed class DamageNotes(BucketArchive archive, BackupProgress progress)
{
    private readonly string _folder = $"damaged/{archive.Bucket}/";

    public async Task<HashSet<string>> ListAsync(CancellationToken cancellationToken) => await archive.Files
        .ListAsync(_folder, cancellationToken)
        .Select(file => file.Name[_folder.Length..])
        .ToHashSetAsync(cancellationToken: cancellationToken);

    public Task AddAsync(IEnumerable<string> packs, CancellationToken cancellationToken) =>
        ChangeAsync(packs, name => archive.Files.PutAsync(name, ReadOnlyMemory<byte>.Empty, cancellationToken));

    public Task RemoveAsync(IEnumerable<string> packs, CancellationToken cancellationToken) =>
        ChangeAsync(packs, name => archive.Files.DeleteAsync(name, cancellationToken));

    private async Task ChangeAsync(IEnumerable<string> packs, Func<string, Task> change)
    {
        try
        {
            foreach (string pack in packs)
            {
                await change(_folder + pack);
            }
        }
        catch (Exception refused) when (refused is BackupException or IOException or UnauthorizedAccessException)
        {
            progress.Tell($"The list of packs that the next run must repair ({_folder}) cannot be updated. {refused.Message}");
        }
    }
}
