namespace Cairn.Drives.Index.Packs;

/// <summary>Limits how many finished packs of an index are open, by closing those that are rarely read.</summary>
/// <remarks>
/// Purpose: 16 TB of small objects fill 250,000 packs, so a few drives would use up the descriptors of the process.
/// This is the second-chance algorithm, in which a read of an open file only sets a flag and takes no lock.
/// Concurrency: any thread. Files are closed outside the lock.
/// </remarks>
internal sealed class OpenPacks(int limit)
{
    private readonly Lock _gate = new();
    private readonly Queue<PackFile> _open = new();

    /// <summary>Adds an open file, and closes one if there are too many.</summary>
    public void Add(PackFile file)
    {
        PackFile victim;
        lock (_gate)
        {
            _open.Enqueue(file);
            if (_open.Count <= limit)
            {
                return;
            }

            // Readers keep setting the flags, so the search ends after one round.
            victim = _open.Dequeue();
            for (int left = _open.Count; left > 0 && victim.WasRead; left--)
            {
                victim.WasRead = false;
                _open.Enqueue(victim);
                victim = _open.Dequeue();
            }
        }

        victim.Close();
    }
}
