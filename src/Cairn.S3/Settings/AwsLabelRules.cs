using Cairn.Http.Errors;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;

namespace Cairn.S3.Settings;

/// <summary>Applies <see cref="AwsLabels"/> to what a request asks for.</summary>
internal static class AwsLabelRules
{
    public static bool Accepts(this AwsLabels labels, string storageClass) =>
        storageClass is StorageClasses.Standard or StorageClasses.ReducedRedundancy
        || (labels != AwsLabels.Off
            && StorageClasses.IsLabel(storageClass)
            && (labels == AwsLabels.All || !StorageClasses.IsArchive(storageClass)));

    /// <summary>Returns the error for a storage class that is not accepted, or null.</summary>
    public static S3Error? Check(this AwsLabels labels, string storageClass)
    {
        if (labels.Accepts(storageClass))
        {
            return null;
        }

        if (!StorageClasses.IsLabel(storageClass))
        {
            return S3Error.InvalidStorageClass;
        }

        return S3Error.InvalidStorageClass.Because(StorageClasses.IsArchive(storageClass)
            ? $"The storage class {storageClass} needs restores, which are not implemented. Use another class."
            : $"To accept the storage class {storageClass} as a label, start the nodes with --aws-labels on.");
    }

    /// <summary>Removes the label of a key if labels are off, so that the request has to name a master key.</summary>
    public static EncryptionRequest? Admit(this AwsLabels labels, EncryptionRequest? request) =>
        labels == AwsLabels.Off && request is { Label: not null } ? request with { Label = null } : request;
}
