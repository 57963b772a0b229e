using System.Net;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc ready</c>. Scripts use it to wait, so it ends only when the store is ready.</summary>
internal static class McReady
{
    public static TimeSpan ProbeTimeout { get; } = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(McSession session)
    {
        const string Ready = "ready";
        string alias = session.Operands[0];
        string path = ServerProbe.HealthPath
            + (session.Arguments.Has("cluster-read") ? "/read" : "")
            + (session.Arguments.Has("maintenance") ? "?maintenance=true" : "");
        S3ClientOptions server = session.GetServer(alias) with { StallTimeout = ProbeTimeout };
        using S3Client client = new(server);
        string? printed = null;
        while (true)
        {
            string state;
            try
            {
                (HttpStatusCode status, _) = await client.ProbeAsync(path, session.Token);
                state = status == HttpStatusCode.OK ? Ready : "not ready";
            }
            catch (HttpRequestException failure)
            {
                state = $"unreachable: {EndpointFailure.Describe(server, failure, "the URL")}";
            }

            if (state != printed)
            {
                printed = state;
                session.Report.Print(
                    $"The cluster '{alias}' is {state}", new() { ["alias"] = alias, ["healthy"] = state == Ready });
            }

            if (state == Ready)
            {
                return;
            }

            await Task.Delay(ServerProbe.Interval, session.Token);
        }
    }
}
