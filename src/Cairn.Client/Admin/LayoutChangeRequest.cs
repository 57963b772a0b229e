namespace Cairn.Client.Admin;

/// <summary>What is to be different in the layout. Empty: take in all nodes that wait for it.</summary>
/// <remarks>The generated JSON reader sets a property that the document leaves out to null, whatever its initializer says.</remarks>
public sealed record LayoutChangeRequest
{
    /// <summary>The epoch that was seen: another one refuses the change. Null: whichever it is. For apply only.</summary>
    public long? Epoch { get; init; }

    /// <summary>Names of nodes that wait to be taken in.</summary>
    public IReadOnlyList<string> Add { get => field ?? []; init; }

    /// <summary>Nodes, or ids of drives, to be emptied and let go.</summary>
    public IReadOnlyList<string> Drain { get => field ?? []; init; }

    /// <summary>Nodes, or ids of drives, that were to be drained and are to stay.</summary>
    public IReadOnlyList<string> Keep { get => field ?? []; init; }

    /// <summary>By node or id of a drive: its share relative to others, 1 or more.</summary>
    public IReadOnlyDictionary<string, int> Weights { get => field ?? new Dictionary<string, int>(); init; }

    /// <summary>By node: what fails together with it.</summary>
    public IReadOnlyDictionary<string, string> Zones { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>
    /// The erasure code: data and parity shards ("4+4"), a parity ("EC:4"), or "auto" for the code that suits the size
    /// of the store. If it is null, an automatic code follows the store's growth. A request that names no node or drive
    /// adds all waiting nodes, whatever its code. A server whose <see cref="LayoutReport.Code"/> is null ignores this
    /// field.
    /// </summary>
    public string? Code { get; init; }

    /// <summary>
    /// Keeps the present erasure code, now and when the store grows later. It excludes <see cref="Code"/>.
    /// </summary>
    public bool KeepCode { get; init; }
}
