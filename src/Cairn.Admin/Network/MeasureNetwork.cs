using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Cluster.Measurement;
using Cairn.Http.Errors;
using Cairn.Objects.Layout;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Network;

/// <summary>Measures the links between all nodes, and streams the progress and then the report.</summary>
/// <remarks>Invariants: the measurement ends with the stream, and the nodes are released before the report is sent.</remarks>
internal static class MeasureNetwork
{
    private static readonly S3Error Running = new(
        "MeasurementInProgress",
        StatusCodes.Status409Conflict,
        "The network is already being measured. Try again when that has finished, or a minute after its node has failed.");

    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        await using LinkSurvey survey = new(call.Services.Questions, Guid.NewGuid());
        if (!await survey.TryReserveAsync(call.Cancellation))
        {
            return Running;
        }

        Dictionary<string, string> zones = call.Services.Cluster.Layout.Drives
            .Where(drive => drive.Duty != LayoutDuty.Left)
            .DistinctBy(drive => drive.Node)
            .ToDictionary(drive => drive.Node, drive => drive.Zone, StringComparer.Ordinal);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation);
        Task<NetworkReport>? measuring = null;
        try
        {
            return await call.Services.Streams.SendEventsAsync(
                call, ReadProgressAsync, DiagnosticJson.Default.NetworkProgress, isLast: progress => progress.Report is not null);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(measuring ?? Task.CompletedTask);
        }

        // The transfers start with the first event, so a stream that is refused puts no load on the network.
        async Task<NetworkProgress> ReadProgressAsync()
        {
            measuring ??= NetworkReports.MeasureAsync(survey, zones, call.Request.Time, stop.Token);
            if (!measuring.IsCompleted)
            {
                return new NetworkProgress(survey.FinishedLinks, survey.TotalLinks);
            }

            NetworkReport report = await measuring;
            await survey.DisposeAsync();
            return new NetworkProgress(survey.FinishedLinks, survey.TotalLinks) { Report = report };
        }
    }
}
