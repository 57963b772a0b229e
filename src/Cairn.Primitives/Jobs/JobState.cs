namespace Cairn.Primitives.Jobs;

/// <summary>What a job does right now.</summary>
public enum JobState
{
    /// <summary>The job is waiting for its next step, or for work to arrive.</summary>
    Idle = 0,

    /// <summary>The job is working, or is retrying after a failure that its owner reports (see JobPolicy.Report).</summary>
    Running,

    /// <summary>The last step failed and will be retried after a delay.</summary>
    Failing,
}
