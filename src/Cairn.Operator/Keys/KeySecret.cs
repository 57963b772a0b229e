using System.Globalization;
using System.Text;
using Cairn.Client.S3;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Keys;

/// <summary>The Secret of an AccessKey, under the variable names of the AWS SDKs.</summary>
internal sealed class KeySecret(Reconciliation pass, V1Secret secret, bool isAdopted)
{
    private const string SecretKeyName = "AWS_SECRET_ACCESS_KEY";
    private const string PreviousAnnotation = $"{ResourceKind.Group}/previous-key";
    private const string RevisionAnnotation = $"{ResourceKind.Group}/revision";

    public string Name => secret.Metadata.Name;

    public SecretState State => new(
        secret.FindText(SecretKeyName) ?? "",
        secret.GetAnnotation(PreviousAnnotation) ?? "",
        long.TryParse(secret.GetAnnotation(RevisionAnnotation), CultureInfo.InvariantCulture, out long revision) ? revision : 0);

    /// <summary>Reads the Secret, which need not exist yet.</summary>
    /// <exception cref="ResourceException">The Secret belongs to something else.</exception>
    public static async Task<KeySecret> ReadAsync(Reconciliation pass, string name, CancellationToken cancellationToken)
    {
        V1Secret secret = await pass.Kubernetes.CoreV1
            .ReadNamespacedSecretAsync(name, pass.Resource.Namespace, cancellationToken: cancellationToken).OrNullAsync()
            ?? new V1Secret { Metadata = new V1ObjectMeta { Name = name, OwnerReferences = [pass.Resource.OwnerReference] } };
        if (pass.Resource.Owns(secret.Metadata))
        {
            return new KeySecret(pass, secret, isAdopted: false);
        }

        bool isIssued = secret.GetAnnotation(RevisionAnnotation) is not null;
        if (isIssued && await pass.TryAdoptAsync(secret.Metadata, cancellationToken))
        {
            return new KeySecret(pass, secret, isAdopted: true);
        }

        throw new ResourceException(
            "SecretTaken",
            $"spec.secretName: The Secret {name} does not belong to this AccessKey. Delete it, or use another name.");
    }

    /// <summary>Writes the Secret if it differs. That fails with a conflict if it has changed since it was read.</summary>
    public async Task EnsureAsync(SecretState state, S3ClientOptions store, string? bucket, CancellationToken cancellationToken)
    {
        Dictionary<string, string?> values = new()
        {
            ["AWS_ACCESS_KEY_ID"] = IssuedKeys.ComputeId(pass.Resource.Uid, state.SecretKey),
            [SecretKeyName] = state.SecretKey,
            ["AWS_ENDPOINT_URL"] = store.Endpoint.GetLeftPart(UriPartial.Authority),
            ["AWS_REGION"] = store.Region,
            ["AWS_DEFAULT_REGION"] = store.Region,
            ["BUCKET_NAME"] = bucket,
            ["ca.crt"] = store.TrustedAuthorities?.ExportCertificatePems(),
        };
        bool isMarked = !isAdopted && secret.GetAnnotation(RevisionAnnotation) is not null;
        if (isMarked && values.All(value => secret.FindText(value.Key) == value.Value))
        {
            return;
        }

        secret.Data = values.Where(pair => pair.Value is not null)
            .ToDictionary(pair => pair.Key, pair => Encoding.UTF8.GetBytes(pair.Value!));
        secret.SetAnnotation(PreviousAnnotation, state.PreviousId);
        secret.SetAnnotation(RevisionAnnotation, state.Revision.ToString(CultureInfo.InvariantCulture));
        string space = pass.Resource.Namespace;
        await (secret.Metadata.ResourceVersion is null
            ? pass.Kubernetes.CoreV1.CreateNamespacedSecretAsync(secret, space, cancellationToken: cancellationToken)
            : pass.Kubernetes.CoreV1.ReplaceNamespacedSecretAsync(secret, Name, space, cancellationToken: cancellationToken));
    }
}
