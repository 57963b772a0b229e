namespace Cairn.Tables.Streaming;

public enum SourceState
{
    Running,
    Paused,

    /// <summary>At least one node has an error, and retries by itself.</summary>
    Failing,

    /// <summary>Messages are missing, or the table is gone. An operator must decide how to continue.</summary>
    Stopped,
}
