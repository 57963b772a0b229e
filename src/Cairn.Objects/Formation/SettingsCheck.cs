using Cairn.Objects.Layout;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>Compares the layout with the settings that apply only when a store is formed or a node is added.</summary>
internal static class SettingsCheck
{
    /// <exception cref="FormationException">A parity differs from the code with which the store was formed.</exception>
    public static void Run(StoreFormationParts parts, StoreLayout layout)
    {
        CheckParity(parts.Standard, layout.Standard, layout, parts.Logger);
        CheckParity(parts.Reduced, layout.ReducedRedundancy, layout, parts.Logger);
        string zone = layout.ZoneOf(parts.Own.Name);
        if (parts.Zone.Length > 0 && parts.Zone != zone)
        {
            Log.ZoneDiffers(parts.Logger, parts.Zone, zone.Length > 0 ? $"the zone {zone}" : "no zone", parts.Own.Name);
        }
    }

    private static void CheckParity(StorageClassWish wish, ErasureCode code, StoreLayout layout, ILogger logger)
    {
        if (wish.Parity is not { } wanted || wanted == code.ParityShards)
        {
            return;
        }

        // After a change of the code, the setting is a leftover. Before, the operator expects it to have an effect.
        if (layout.Progress.CodeEpoch > 0)
        {
            Log.ParityIgnored(logger, wish.Key, wanted, code.DataShards, code.ParityShards);
            return;
        }

        throw new FormationException(
            $"{wish.Key}: EC:{wanted} was requested, but these drives were formatted with EC:{code.ParityShards}; "
            + $"accepted: EC:{code.ParityShards}, or no value. To change the erasure code, start the node without this "
            + "setting and run \"cairn admin layout apply --code\".");
    }
}
