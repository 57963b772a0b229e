using Cairn.Drives;
using Cairn.Drives.Registers;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>Batches concurrent commits to one remote drive into a single call.</summary>
/// <remarks>
/// Purpose: a commit is small and no client waits for it, so most of its cost is the call itself. The first commit
/// schedules the send on the thread pool, and further commits join the batch until the send runs. A batch never waits
/// for a timer or for an earlier response.
/// Invariants: all commits in a batch have the same cancellation token, so one caller cannot cancel another caller's
/// commit. Commits in a batch are sent in the order of their arrival, but other requests that were made later may
/// overtake them. That is harmless, because a commit may also be lost entirely.
/// Concurrency: thread-safe.
/// </remarks>
internal sealed class CommitGathering(
    Func<IReadOnlyList<CommitRequest>, CancellationToken, ValueTask<DriveResult<DriveFault[]>>> send)
{
    /// <summary>The maximum number of commits in one call. Larger batches would save little more.</summary>
    public const int MaxCommits = 64;

    private readonly Lock _gate = new();
    private Gathered? _open;

    /// <exception cref="OperationCanceledException">The commit may or may not take effect.</exception>
    public async ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Gathered gathered;
        int place;
        lock (_gate)
        {
            gathered = _open is { Requests.Count: < MaxCommits } open && open.Token == cancellationToken
                ? open
                : _open = new Gathered(cancellationToken);
            place = gathered.Requests.Count;
            gathered.Requests.Add(request);
        }

        if (place == 0)
        {
            _ = SendAsync(gathered);
        }

        DriveResult<DriveFault[]> answer = await gathered.Answer.Task;
        return answer.IsOk ? answer.Value[place] : answer.Fault;
    }

#pragma warning disable CA1031 // Every failure is passed on to the callers that wait for the batch.
    private async Task SendAsync(Gathered gathered)
    {
        await Task.Yield();
        lock (_gate)
        {
            _open = _open == gathered ? null : _open;
        }

        try
        {
            gathered.Answer.SetResult(await send(gathered.Requests, gathered.Token));
        }
        catch (OperationCanceledException)
        {
            gathered.Answer.SetCanceled(gathered.Token);
        }
        catch (Exception failure)
        {
            gathered.Answer.SetException(failure);
        }
    }
#pragma warning restore CA1031

    private sealed class Gathered(CancellationToken token)
    {
        public CancellationToken Token => token;

        public List<CommitRequest> Requests { get; } = [];

        // Continuations run on the thread that receives the response, because they only update a few counters.
        public TaskCompletionSource<DriveResult<DriveFault[]>> Answer { get; } = new();
    }
}
