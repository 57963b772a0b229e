using Cairn.Http.Errors;
using Cairn.Objects.Store;

namespace Cairn.S3.Requests;

/// <summary>Refuses AWS labels and lifecycle transitions until all nodes understand them.</summary>
internal static class LabelSupport
{
    public static async ValueTask<S3Error?> RequireAsync(S3Call call) =>
        await call.Store.RequireAsync(StoreFeature.Labels, call.Cancellation) is { } obstacle
            ? S3Error.ServiceUnavailable.Because($"Not all nodes support --aws-labels yet. {obstacle}")
            : null;
}
