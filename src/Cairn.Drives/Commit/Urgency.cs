namespace Cairn.Drives.Commit;

/// <summary>How soon an operation needs its sync on a slow device. Later members are more urgent.</summary>
internal enum Urgency
{
    /// <summary>No client waits for the operation, so it can wait for the sync of a client's next write.</summary>
    Later,

    /// <summary>The operation waits for others that were sent with it, or for a client's next write.</summary>
    Soon,

    /// <summary>The operation does not wait.</summary>
    Now,
}
