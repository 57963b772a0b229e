namespace Cairn.Objects.Swaps;

/// <summary>The result of re-encoding one slot.</summary>
internal enum RecodeVerdict
{
    /// <summary>The slot is empty, or its data already has the layout's code.</summary>
    Nothing,

    Recoded,

    /// <summary>
    /// The caller must try again later. A drive is missing or full, another writer won a race, or an upload is being
    /// completed with old pieces.
    /// </summary>
    Unavailable,

    /// <summary>Too few shards are left, and waiting does not help. The value stays as it is.</summary>
    Lost,
}
