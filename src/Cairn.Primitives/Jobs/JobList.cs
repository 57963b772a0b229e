using Microsoft.Extensions.Logging;

namespace Cairn.Primitives.Jobs;

/// <summary>The background jobs of a node.</summary>
/// <param name="time">The node's clock.</param>
/// <param name="logger">Receives a message when a job starts to fail, and another when it recovers.</param>
public sealed class JobList(TimeProvider time, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly List<Job> _jobs = [];

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    /// <summary>Returns the name under which operators see a record that a job has skipped.</summary>
    public Func<object, ValueTask<string>> DescribeAsync { get; set; } = static record => new($"{record}");

    /// <summary>Returns what all jobs are waiting for, such as a quorum, or null. It is called before every step.</summary>
    public Func<string?> FindOutage { get; set; } = static () => null;

    /// <summary>Whether an outage can cause an exception. Any other exception is a failure even during an outage.</summary>
    public Func<Exception, bool> CanOutageCause { get; set; } = static _ => false;

    /// <summary>Adds a job that stays in the list permanently. The caller runs it.</summary>
    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="drive">The drive that the job works on, or null if it works for the whole node.</param>
    public Job Add(string name, string? drive = null) => Register(new Job(this, name, drive, JobPolicy.Default));

    /// <summary>Adds a permanent job that works for the whole node and has its own policy. The caller runs it.</summary>
    public Job Add(string name, JobPolicy policy) => Register(new Job(this, name, drive: null, policy));

    /// <summary>Runs a job that is in the list only until it ends. Use this for work whose owner can stop before the node does.</summary>
    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="policy">How the job waits, and who reports its failures.</param>
    /// <param name="step">Returns the delay before the next step, or null when done.</param>
    /// <param name="stopping">Ends the job without an exception. No step starts after it is cancelled.</param>
    public async Task RunAsync(
        string name, JobPolicy policy, Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        Job job = Register(new Job(this, name, drive: null, policy));
        try
        {
            await job.RunAsync(
                token =>
                {
                    token.ThrowIfCancellationRequested();
                    return step(token);
                },
                stopping);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // An interrupted step may fail in any way. Its work is repeated after the next start.
            return;
        }
        finally
        {
            lock (_gate)
            {
                _jobs.Remove(job);
            }
        }
    }

    /// <summary>Shows an error that a step has handled itself as the last error of the named job. Nothing is logged or retried.</summary>
    public void NoteError(string name, string error) => Array.Find(Snapshot(), job => job.Name == name)?.NoteError(error);

    public IReadOnlyList<JobStatus> GetStatus() => [.. Snapshot().Select(job => job.GetStatus())];

    private Job Register(Job job)
    {
        lock (_gate)
        {
            _jobs.Add(job);
        }

        return job;
    }

    private Job[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _jobs];
        }
    }
}
