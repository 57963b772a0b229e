using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;

namespace Cairn.Objects.Versions;

/// <summary>Converts the optional properties of a write request to the fields of its record.</summary>
internal static class RequestFields
{
    public static RecordFields ToFields(this PutRequest request)
    {
        RecordFields fields = request.Acl is null ? RecordFields.None : RecordFields.None.WithAcl(request.Acl);
        fields = request.Owner is null ? fields : fields.WithOwner(request.Owner);
        fields = request.Method == WriteMethod.Put ? fields : fields.WithMethod(request.Method);
        fields = request.HasCopiedMark ? fields.WithCopiedMark() : fields;
        fields = request.Origin is null ? fields : fields.WithOrigin(request.Origin.Id);
        fields = request.HasClassLabel ? fields.WithClassLabel(request.StorageClass) : fields;
        return request.HasLock ? fields.WithRetention(request.Retention).WithLegalHold(request.LegalHold) : fields;
    }

    /// <summary>Leaves out the fields of a new version or upload that a node could not keep, or that nobody will read.</summary>
    /// <returns>Null if the request cannot do without such a field.</returns>
    public static async ValueTask<PutRequest?> AdmitFieldsAsync(
        this VersionRequirement requirement, PutRequest request, CancellationToken cancellationToken)
    {
        if (request.HasClassLabel
            && await requirement.EnsureAsync(ProtocolRange.WithLabels, cancellationToken) is not null)
        {
            return null;
        }

        if (request.Method != WriteMethod.Put && !requirement.IsMet(ProtocolRange.WithChanges))
        {
            request = request with { Method = WriteMethod.Put };
        }

        if (request is { Acl: null, Owner: null, Initiator: null, HasCopiedMark: false }
            || await requirement.AllowsFieldsAsync(cancellationToken))
        {
            return request;
        }

        return request.Acl is null ? request with { Owner = null, Initiator = null, HasCopiedMark = false } : null;
    }
}
