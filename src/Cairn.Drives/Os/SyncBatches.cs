using Cairn.Primitives.Scheduling;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Syncs the new files of a slow drive in batches.</summary>
/// <remarks>
/// Purpose: a sync of its own costs each file a seek and two flushes. Files that are written out together lie side by
/// side, and one commit of the file system's journal covers them all.
/// Steps: (1) files gather while the previous batch runs, so a lone file never waits; (2) their bytes are written out;
/// (3) each file gets its own fdatasync, all at once.
/// Concurrency: any caller. Background work has separate batches, because clients must not wait for its turn.
/// Failure: a file's fault fails only its own sync.
/// </remarks>
internal sealed class SyncBatches(DriveThreads threads)
{
    // These limit how long one call occupies the device, and how long the first file of a batch waits for the last.
    private const long MaxBytes = 8 << 20;
    private const int MaxFiles = 64;

    private readonly Lock _gate = new();
    private Batch? _lastOfClients;
    private Batch? _lastOfBackground;

    public WriteBack WriteBack { get; init; } = new();

    /// <summary>The number of batches so far.</summary>
    public long Count { get; private set; }

    /// <summary>Makes a file's content and length durable.</summary>
    /// <param name="file">The file.</param>
    /// <param name="unwrittenBytes">How many of its bytes have not reached the device yet.</param>
    /// <exception cref="DriveIoException">What was written since the last sync may be lost.</exception>
    public async Task SyncAsync(SafeFileHandle file, long unwrittenBytes)
    {
        Member member = new(file);
        Batch batch;
        Batch? previous;
        lock (_gate)
        {
            ref Batch? last = ref BackgroundScope.IsActive ? ref _lastOfBackground : ref _lastOfClients;
            previous = last;
            batch = last is { IsOpen: true, Bytes: < MaxBytes, Members.Count: < MaxFiles } ? last : new Batch();
            batch.Members.Add(member);
            batch.Bytes += unwrittenBytes;
            Count += batch == last ? 0 : 1;
            last = batch;
        }

        if (batch != previous)
        {
            await LeadAsync(batch, previous?.Ended.Task ?? Task.CompletedTask);
        }

        await batch.Ended.Task;
        if (!member.IsSynced)
        {
            throw member.Fault ?? new DriveIoException(DriveFault.Io, "The sync of a batch of files was interrupted.");
        }
    }

    private void WriteOut(List<Member> members)
    {
        members.ForEach(member => member.Try(file => WriteBack.Start(file, 0, 0)));
        members.ForEach(member => member.Try(file => WriteBack.Complete(file, 0, 0)));
    }

    private async Task LeadAsync(Batch batch, Task previous)
    {
        try
        {
            await previous; // (1)
            Close(batch);
            if (batch is { Members.Count: > 1, Bytes: > 0 })
            {
                await threads.RunAsync(DeviceCall.Sync(batch.Bytes), () => WriteOut(batch.Members)); // (2)
                batch.Bytes = 0;
            }

            await Task.WhenAll(batch.Members.Select(
                member => threads.RunAsync(DeviceCall.Sync(batch.Bytes), member.Sync))); // (3)
        }
        catch (DriveIoException refusal)
        {
            batch.Members.ForEach(member => member.Fault ??= refusal);
        }
        finally
        {
            Close(batch);
            batch.Ended.SetResult();
        }
    }

    private void Close(Batch batch)
    {
        lock (_gate)
        {
            batch.IsOpen = false;
        }
    }

    private sealed class Batch
    {
        public List<Member> Members { get; } = [];

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long Bytes { get; set; }

        public bool IsOpen { get; set; } = true;
    }

    private sealed class Member(SafeFileHandle file)
    {
        /// <summary>The first fault. The kernel reports a lost write only once, so it must be kept.</summary>
        public DriveIoException? Fault { get; set; }

        public bool IsSynced { get; private set; }

        public void Sync()
        {
            Try(LinuxCalls.SyncContent);
            IsSynced = Fault is null;
        }

        public void Try(Action<SafeFileHandle> step)
        {
            try
            {
                OsFault.Guard(() => step(file));
            }
            catch (DriveIoException e)
            {
                Fault ??= e;
            }
        }
    }
}
