using Cairn.Client.Admin;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>Decides which keys of an AccessKey stay. All others are removed.</summary>
/// <param name="Current">The key in the Secret, or null if the Secret holds none that the store knows.</param>
/// <param name="Previous">The replaced key, while the overlap lasts.</param>
/// <param name="OverlapEnd">When the replaced key expires.</param>
/// <param name="NeedsNewKey">Whether a new key must replace the current one.</param>
internal sealed record KeyPlan(KeyReport? Current, KeyReport? Previous, DateTimeOffset? OverlapEnd, bool NeedsNewKey)
{
    /// <param name="uid">The UID of the resource.</param>
    /// <param name="keys">The keys that the store has for it, and the disabled keys of its predecessors.</param>
    /// <param name="secret">The content of its Secret.</param>
    /// <param name="rotation">Its rotation settings.</param>
    /// <param name="now">The current time.</param>
    public static KeyPlan Compute(string uid, KeyReport[] keys, SecretState secret, RotationOptions rotation, DateTimeOffset now)
    {
        (TimeSpan every, TimeSpan overlap) = rotation.Parse();

        // Otherwise a tenant could undo an administrator's decision by a rotation, or by deleting the Secret
        // or the resource.
        if (keys.Any(IssuedKeys.IsBlocked))
        {
            throw new ResourceException("KeyDisabled", "An administrator of the store has disabled the key, and must enable or remove it.");
        }

        if (Array.Find(keys, key => key.AccessKey == IssuedKeys.ComputeId(uid, secret.SecretKey)) is not { Expires: null } current)
        {
            return new KeyPlan(null, null, null, NeedsNewKey: true);
        }

        DateTimeOffset end = current.Created + overlap;
        KeyReport? previous = Array.Find(keys, key => key != current && key.AccessKey == secret.PreviousId && now < end);
        bool isDue = secret.Revision != rotation.Revision || now - current.Created >= every;
        return new KeyPlan(current, previous, previous is null ? null : end, isDue);
    }
}
