namespace Cairn.Objects.Layout;

/// <summary>States which positions each operation needs under a layout. An operation must meet all its needs.</summary>
/// <remarks>
/// Purpose: readiness, the safety model and plans share these conditions, so they cannot contradict each other.
/// Invariants: the old code counts as in use until its change is complete, because an upload that began before the
/// change may still add data of that code.
/// See: docs/design/safety.md.
/// </remarks>
public static class MarginNeeds
{
    /// <summary>Returns the codes that stored data of a storage class may have, the older one first.</summary>
    internal static ErasureCode[] GetCodesInUse(StoreLayout layout, string storageClass)
    {
        ErasureCode written = layout.FindWriteCode(storageClass)!.Value;
        if (layout.CodeChange is not { } change)
        {
            return [written];
        }

        ErasureCode old = storageClass == StorageClasses.Standard ? change.OldStandard : change.OldReduced;
        return old == written ? [old] : [old, written];
    }

    /// <summary>Returns the code in use that has the fewest parity shards.</summary>
    public static ErasureCode GetWeakestCode(StoreLayout layout, string storageClass)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return GetCodesInUse(layout, storageClass).MinBy(code => code.ParityShards);
    }

    /// <summary>Returns what a read needs of the drives that have missed no write.</summary>
    internal static MarginNeed[] ToRead(StoreLayout layout, string storageClass) =>
    [
        .. ToReadRecords(layout),
        .. GetCodesInUse(layout, storageClass).Select(code => new MarginNeed(code.DataShards, code.Total)),
    ];

    /// <summary>Returns what a read needs if any drive may have missed writes.</summary>
    /// <remarks>Every chosen value is on a write quorum of the older rule, and on at least k drives.</remarks>
    internal static MarginNeed[] ToReadAfterMissedWrites(StoreLayout layout, string storageClass)
    {
        QuorumRule rule = layout.QuorumRules[0];
        return [.. ToReadRecords(layout), .. GetCodesInUse(layout, storageClass).Select(FindNeed)];

        MarginNeed FindNeed(ErasureCode code)
        {
            int lacking = code.Total - Math.Max(rule.Write, code.DataShards);
            return new MarginNeed(Math.Max(rule.Read, code.DataShards) + lacking, code.Total);
        }
    }

    /// <summary>Returns what a write needs of the drives that have free space.</summary>
    internal static MarginNeed[] ToWrite(StoreLayout layout, string storageClass)
    {
        ErasureCode code = layout.FindWriteCode(storageClass)!.Value;
        return [.. ToDelete(layout), new MarginNeed(Math.Max(layout.LeastHolders, code.DataShards), code.Total)];
    }

    /// <summary>Returns what a change without data needs.</summary>
    internal static MarginNeed[] ToDelete(StoreLayout layout) =>
        [.. layout.QuorumRules.Select(rule => new MarginNeed(rule.Write, rule.Width))];

    private static IEnumerable<MarginNeed> ToReadRecords(StoreLayout layout) =>
        layout.QuorumRules.Select(rule => new MarginNeed(rule.Read, rule.Width));
}
