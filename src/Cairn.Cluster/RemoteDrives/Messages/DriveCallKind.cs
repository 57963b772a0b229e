namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>
/// The operations of the drive service. The values are part of the wire protocol, so never renumber them.
/// The value 25 is retired.
/// </summary>
internal enum DriveCallKind : byte
{
    /// <summary>
    /// A one-way message from the serving node to the calling node, with the states of all its drives.
    /// </summary>
    States = 0,

    Accept = 1,
    Prepare = 2,
    Commit = 3,
    Forget = 4,
    Read = 5,
    List = 6,
    CreateShard = 7,
    WriteShard = 8,
    SealShard = 9,

    /// <summary>Removes what has been written of an unsealed shard.</summary>
    DiscardShard = 10,
    OpenShard = 11,
    ReadShard = 12,

    /// <summary>Closes a shard reader. It is normally sent as a one-way message.</summary>
    CloseShard = 13,
    RestoreInline = 14,
    DropShard = 15,
    SetBucketGate = 16,
    ListMissed = 17,
    ClearMissed = 18,
    EndRecovery = 19,
    Stat = 20,
    HoldShards = 21,

    /// <summary>Ends a hold.</summary>
    ReleaseShards = 22,

    /// <summary>
    /// Wraps an accept, prepare, read, list or evict that is made under a layout epoch. It contains
    /// the epoch, the kind of the inner call, and that call's body.
    /// </summary>
    AtEpoch = 23,
    Evict = 24,

    /// <summary>Several commits, each with its own result.</summary>
    Commits = 26,

    /// <summary>Like CreateShard, for a shard that will replace a damaged one.</summary>
    ReplaceShard = 27,

    /// <summary>Returns one page of bucket gates.</summary>
    ListBucketGatesFrom = 28,

    /// <summary>
    /// Like List, but only for selected partitions. It can be wrapped in AtEpoch.
    /// </summary>
    ListSome = 29,

    /// <summary>
    /// Like Commits, but each commit has the kind of its change, which the drive notes for the change log.
    /// </summary>
    NotedCommits = 30,

    /// <summary>
    /// Lists the notes for the change log that follow a ballot. AddNotes adds notes, and ClearNotes removes them.
    /// </summary>
    ListNotes = 31,
    AddNotes = 32,
    ClearNotes = 33,

    /// <summary>Lets an accept refer to a shard that cannot be reconstructed.</summary>
    AdmitLostShard = 34,
}
