using Cairn.Objects.Changes;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Events;

/// <summary>A change that a rule has asked for.</summary>
/// <param name="Bucket">Its name.</param>
/// <param name="Change">From the log.</param>
/// <param name="Kind">Exactly one.</param>
/// <param name="Version">As it is when the event is sent; null: it is gone.</param>
/// <param name="RuleId">Of the first rule that wants it.</param>
public sealed record ObjectEvent(string Bucket, ObjectChange Change, EventKinds Kind, ObjectDescription? Version, string RuleId)
{
    /// <summary>The kinds of event that a change can turn out to be.</summary>
    internal static EventKinds KindsOf(ObjectChange change) =>
        change.IsRemoval ? EventKinds.Removal : change.IsDeleteMarker ? EventKinds.DeleteMarker : EventKinds.Created;

    /// <returns>Null when no rule wants the change.</returns>
    /// <exception cref="IOException">Too few drives answer.</exception>
    internal static async Task<ObjectEvent?> FindAsync(
        RegisterQuorum registers, string bucket, ObjectChange change, EventRule[] rules, CancellationToken cancellationToken)
    {
        EventKinds kinds = KindsOf(change);
        if (change.IsAmendment || FindRule() is null)
        {
            return null;
        }

        ObjectDescription? version = null;
        WriteMethod method = WriteMethod.Put;
        if (!change.IsRemoval)
        {
            ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
                RegisterNames.OfObject(change.Bucket, change.Key), change.Version, withInline: false, cancellationToken);
            if (read.Demand().Slot is { } value && VersionRecordCodec.CanParse(value))
            {
                version = Descriptions.OfRow(
                    change.Key, value, VersionRecordCodec.DecodeHead(value.Body.Span), !change.Version.IsNull, withMetadata: true);
                method = VersionRecordCodec.DecodeFields(value.Body.Span).Method;
            }
        }

        if (kinds == EventKinds.Created && version is { IsDeleteMarker: false })
        {
            kinds = version.PartCount > 0 ? EventKinds.Completion : method switch
            {
                WriteMethod.Copy => EventKinds.Copy,
                WriteMethod.Post => EventKinds.Post,
                _ => EventKinds.Put,
            };
        }

        if (FindRule() is not { } rule)
        {
            return null;
        }

        // Nobody knows how a version that is gone was written, so a rule gets it as the first kind that it asks for.
        EventKinds kind = (EventKinds)(1 << int.TrailingZeroCount((int)(kinds & rule.Kinds)));
        return new ObjectEvent(bucket, change, kind, version, rule.Id);

        EventRule? FindRule() => Array.Find(rules, rule => rule.Wants(change.Key, kinds));
    }
}
