using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Buckets;

/// <summary>Puts and gets a bucket's lifecycle rules.</summary>
/// <remarks>
/// The header says which small objects transitions leave out. It is returned even without transitions, because
/// Terraform takes its absence for a change.
/// </remarks>
internal static class BucketLifecycle
{
    public const string SmallestTransition = "x-amz-transition-default-minimum-object-size";

    private const string Default = "all_storage_classes_128K";
    private const string Other = LifecycleDocument.VariesByClass;

    private static readonly BucketSetting Smallest = new(
        SettingNames.SmallestTransition,
        S3Error.NoSuchLifecycleConfiguration,
        static (_, _) => throw new NotSupportedException());

    public static async Task<S3Error?> PutAsync(S3Call call)
    {
        string? wanted = call.Header(SmallestTransition);
        if (wanted is not (null or "" or Default or Other))
        {
            return S3Error.InvalidArgument
                .Because($"{SmallestTransition} must be {Default} or {Other}.")
                .With("ArgumentName", SmallestTransition)
                .With("ArgumentValue", wanted);
        }

        S3Error? error = await BucketSetting.Lifecycle.PutAsync(call)
            ?? await BucketSetting.UpdateAsync(call, settings => settings.With(Smallest.Name, wanted == Other ? Other : null));
        call.Response.Headers[SmallestTransition] = wanted == Other ? Other : Default;
        return error;
    }

    public static async Task<S3Error?> GetAsync(S3Call call)
    {
        S3Result<string> smallest = await Smallest.FindAsync(call);
        call.Response.Headers[SmallestTransition] = smallest.IsOk ? smallest.Value : Default;
        return await BucketSetting.Lifecycle.GetAsync(call);
    }
}
