using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Passes;

/// <summary>Records which master keys the stored versions need. It changes no version.</summary>
internal sealed class KeySurveyVisitor(ObjectKeys keys) : IPassVisitor
{
    public const string PassName = "survey-keys";

    public string Name => PassName;

    /// <summary>A version from another site keeps its date, which may be later than the start of the pass.</summary>
    public bool SeesYounger => true;

    public ValueTask<ObjectResult<bool>> WantsAsync(
        string run, BucketDescription bucket, CancellationToken cancellationToken) => new(true);

    public async ValueTask<ObjectResult<int>> VisitAsync(
        string run, PassedObject passed, CancellationToken cancellationToken)
    {
        RegisterKey register = RegisterNames.OfObject(passed.Bucket.Id, passed.Key);
        foreach (RegisterValue version in passed.Versions)
        {
            SealedKey? key = VersionRecordCodec.DecodeFields(version.Body.Span).Encryption;
            ObjectError error = await keys.AdoptAsync(register, key, cancellationToken);
            if (error != ObjectError.None)
            {
                return error;
            }
        }

        return 0;
    }

    /// <summary>Uploads are neither replicated nor restored, so their keys were recorded when they began.</summary>
    public ValueTask<ObjectResult<int>> VisitAsync(
        string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken) => new(0);
}
