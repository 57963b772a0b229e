using Microsoft.Extensions.Logging;

namespace Cairn.Primitives.Jobs;

/// <summary>All background work of a store on this node.</summary>
/// <param name="time">This node's.</param>
/// <param name="logger">Told when a job begins to fail, and when it works again.</param>
public sealed class JobList(TimeProvider time, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly List<Job> _jobs = [];

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    /// <summary>Returns the name under which operators see a record that a job has skipped.</summary>
    public Func<object, ValueTask<string>> DescribeAsync { get; set; } = static record => new($"{record}");

    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="drive">The drive that it is for; null when it is for the whole node.</param>
    public Job Add(string name, string? drive = null)
    {
        Job job = new(this, name, drive);
        lock (_gate)
        {
            _jobs.Add(job);
        }

        return job;
    }

    public IReadOnlyList<JobStatus> GetStatus()
    {
        Job[] jobs;
        lock (_gate)
        {
            jobs = [.. _jobs];
        }

        return [.. jobs.Select(job => job.GetStatus())];
    }
}
