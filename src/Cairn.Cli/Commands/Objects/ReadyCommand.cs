using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Cairn.Cli.Transfers;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn ready</c>: a health check for scripts and containers.</summary>
internal static class ReadyCommand
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public static Command Build()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "ready",
            "Checks whether a server is ready for requests. It needs no credentials, and exits with 3 if the server is not ready.",
            [new("Wait for a node that is starting", "cairn ready --wait 60 && cairn mb s3://photos")]));
        Option<int> wait = command.AddNumber("--wait", "seconds", "How long to keep trying.", 0, (0, int.MaxValue));
        return command.WithJson().Build(async session =>
        {
            long startedAt = Stopwatch.GetTimestamp();
            string? problem;
            while ((problem = await FindProblemAsync(session.ReadHome(), session.Token)) is not null
                && Stopwatch.GetElapsedTime(startedAt).TotalSeconds < session.Parsed.GetValue(wait))
            {
                await Task.Delay(Interval, session.Token);
            }

            session.Print(
                $"{session.Home.Endpoint} is {(problem is null ? "ready" : $"not ready: {problem}")}",
                () => new() { ["endpoint"] = session.Home.Endpoint.ToString(), ["ready"] = problem is null, ["reason"] = problem });
            session.ExitCode = problem is null ? ExitCodes.Success : ExitCodes.Unavailable;
        });
    }

    /// <summary>Tries the health checks of Cairn and of MinIO. Any other server is ready if it responds with an S3 error.</summary>
    private static async Task<string?> FindProblemAsync(S3ClientOptions server, CancellationToken cancellationToken)
    {
        using S3Client client = new(server);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ProbeTimeout);
        try
        {
            (HttpStatusCode status, string body) = await client.ProbeAsync("/health/ready", limit.Token);
            if (TryParse(body) is { } report)
            {
                return report.IsReady ? null : string.Join(' ', report.Reasons.Where(one => one.IsBlocking).Select(one => one.Message));
            }

            (status, body) = await client.ProbeAsync("/minio/health/cluster", limit.Token);
            return (int)status switch
            {
                >= 500 => $"the server responded with status {(int)status}",
                200 when body.Length == 0 => null,
                _ => body.Contains("<Error", StringComparison.Ordinal) ? null : "this is not an S3 API; check the port and the scheme",
            };
        }
        catch (Exception failure) when (TransferReport.IsExpected(failure) && !cancellationToken.IsCancellationRequested)
        {
            return failure is HttpRequestException ? EndpointFailure.Describe(server, failure) : TransferReport.Describe(failure);
        }
    }

    private static ReadinessReport? TryParse(string body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, AdminJson.Default.ReadinessReport);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
