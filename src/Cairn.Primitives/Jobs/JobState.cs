namespace Cairn.Primitives.Jobs;

/// <summary>What a job does right now.</summary>
public enum JobState
{
    /// <summary>Nothing: it waits for its next turn, or for a reason.</summary>
    Idle = 0,

    /// <summary>It works.</summary>
    Running,

    /// <summary>Its last step failed. The step is tried again after a pause.</summary>
    Failing,
}
