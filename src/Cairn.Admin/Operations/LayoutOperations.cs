using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Formation;
using Cairn.Objects.Jobs;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Safety;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Shows, plans and changes the layout.</summary>
internal static class LayoutOperations
{
    private static readonly S3Error Refused = new("LayoutRefused", StatusCodes.Status400BadRequest, "");
    private static readonly S3Error Outdated = new("LayoutChanged", StatusCodes.Status409Conflict, "");
    private static readonly S3Error NotAgreed = new(
        "LayoutNotAgreed", StatusCodes.Status503ServiceUnavailable,
        "Too few nodes are responding to agree on the layout. Start the nodes that are offline.");

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        if (await LayoutOf(call).GetAsync(call.Cancellation) is not { } state)
        {
            return NotAgreed;
        }

        IReadOnlyList<NodeStatus> nodes = [];
        if (state.Layout.IsChanging)
        {
            nodes = (await call.Services.Metrics.ReadAsync(call.Cancellation)).Cluster.Nodes;
        }

        return await call.AnswerAsync(LayoutReports.Of(state, nodes), AdminJson.Default.LayoutReport);
    }

    public static async Task<S3Error?> PlanAsync(AdminCall call)
    {
        LayoutChangeRequest request = await call.ReadAsync(AdminJson.Default.LayoutChangeRequest);
        Task<PlanFacts> facts = ReadFactsAsync(call);
        LayoutAnswer answer = await LayoutOf(call).PlanAsync(await ReadWishAsync(call, request), call.Cancellation);
        if (ErrorOf(answer) is { } error)
        {
            return error;
        }

        LayoutPlanReport plan = LayoutReports.Of(answer.Plan!, await facts, LayoutOf(call).IsCodeFixed);
        Dictionary<string, long?> stored = plan.Drives.Index().ToDictionary(
            drive => drive.Item.Id, drive => answer.Plan!.Forecast?.StoredBytes[drive.Index]);
        LayoutState? state = await LayoutOf(call).GetAsync(call.Cancellation);
        MoveEstimate? estimate = LayoutReports.Estimate(plan, stored, state?.Moved ?? default);
        return await call.AnswerAsync(plan with { Estimate = estimate }, AdminJson.Default.LayoutPlanReport);
    }

    public static async Task<S3Error?> ApplyAsync(AdminCall call)
    {
        LayoutChangeRequest request = await call.ReadAsync(AdminJson.Default.LayoutChangeRequest);
        Task<PlanFacts> reading = ReadFactsAsync(call);
        LayoutWish wish = await ReadWishAsync(call, request);
        PlanFacts before = await reading;
        LayoutAnswer answer = await LayoutOf(call).ApplyAsync(wish, request.Epoch, call.Cancellation);
        return ErrorOf(answer)
            ?? await call.AnswerAsync(
                LayoutReports.Of(answer.Plan!, before, LayoutOf(call).IsCodeFixed), AdminJson.Default.LayoutPlanReport);
    }

    public static Task<S3Error?> StopAsync(AdminCall call) => StopAsync(call, isStopped: true);

    public static Task<S3Error?> ResumeAsync(AdminCall call) => StopAsync(call, isStopped: false);

    private static async Task<S3Error?> StopAsync(AdminCall call, bool isStopped) =>
        ErrorOf(await LayoutOf(call).StopAsync(isStopped, call.Cancellation)) ?? await GetAsync(call);

    private static S3Error? ErrorOf(LayoutAnswer answer) => answer.Outcome switch
    {
        LayoutOutcome.Done => null,
        LayoutOutcome.Refused => Refused.Because(answer.Problem),
        LayoutOutcome.Outdated => Outdated.Because(answer.Problem),
        _ => NotAgreed,
    };

    private static LayoutAdministration LayoutOf(AdminCall call) => call.Services.Layout
        ?? throw new S3Exception(S3Error.NotImplemented.Because("The layout of this store is fixed and cannot be changed."));

    private static async Task<PlanFacts> ReadFactsAsync(AdminCall call)
    {
        Task<StoreSafety> safety = call.Services.Store.Safety.ReadAsync(call.Services.Questions, call.Cancellation);
        IReadOnlyList<NodeJobs> nodes = await call.Services.Jobs.AskAsync(call.Cancellation);
        ILookup<string, string> paths =
            nodes.SelectMany(node => node.Drives ?? []).ToLookup(drive => drive.Drive, drive => drive.Path);
        return new PlanFacts(await safety, paths);
    }

    private static async Task<LayoutWish> ReadWishAsync(AdminCall call, LayoutChangeRequest request) => new()
    {
        Added = request.Add,
        Drained = request.Drain,
        Kept = request.Keep,
        Weights = request.Weights,
        Zones = request.Zones,
        Code = request.Code,
        KeepsCode = request.KeepCode,
        HasFailedDrive =
            call.Services.Store.Healing.GetStatus().Drives.Any(one => one.State is "offline" or "poisoned"),
        Space = await LayoutSpace.ReadAsync(call.Services, call.Cancellation),
    };
}
