using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc admin info</c> and <c>mc ping</c>, for scripts that wait on their exit codes.</summary>
internal static class McStatus
{
    /// <summary>A day, which is well below the longest delay of a timer.</summary>
    private const int MaxIntervalSeconds = 86_400;

    public static async Task ShowAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        await admin.GetClusterAsync(session.Token);
        session.Report.Print($"`{session.Operands[0]}` is online. For details, run 'cairn admin status'.", []);
    }

    /// <summary>Pings until a flag or a signal ends it. The last ping decides the exit code.</summary>
    public static async Task PingAsync(McSession session)
    {
        long count = ReadNumber(session, "count", least: 1) ?? long.MaxValue;
        long maxErrors = ReadNumber(session, "error-count", least: 0) ?? long.MaxValue;
        TimeSpan interval = TimeSpan.FromSeconds(ReadNumber(session, "interval", least: 0, MaxIntervalSeconds) ?? 1);
        string alias = session.Operands[0];
        S3ClientOptions server = session.GetServer(alias) with { MaxAttempts = 1, StallTimeout = McReady.ProbeTimeout };
        using S3Client client = new(server);
        long errors = 0;
        for (long ping = 1; ; ping++)
        {
            string? problem = await FindProblemAsync(client, server, session.Token);
            errors = problem is null ? 0 : errors + 1;
            if (problem is null)
            {
                session.Report.Print($"{ping}: {alias} status=ok", []);
            }
            else if (ping == count || errors >= maxErrors)
            {
                throw new IOException(problem);
            }
            else
            {
                session.Report.Warn($"{ping}: {alias} errors={errors}: {problem}");
            }

            if (ping == count || (problem is null && session.Arguments.Has("exit")))
            {
                return;
            }

            await Task.Delay(interval, session.Token);
        }
    }

    private static long? ReadNumber(McSession session, string flag, int least, int most = int.MaxValue)
    {
        if (session.Arguments.Find(flag) is not { } text)
        {
            return null;
        }

        if (!int.TryParse(text, out int number) || number < least || number > most)
        {
            throw new UsageException($"The flag --{flag} needs a whole number from {least} to {most}.");
        }

        return number;
    }

    private static async Task<string?> FindProblemAsync(
        S3Client client, S3ClientOptions server, CancellationToken cancellationToken)
    {
        try
        {
            (HttpStatusCode status, _) = await client.ProbeAsync("/minio/health/live", cancellationToken);
            return status == HttpStatusCode.OK ? null : $"The server responded with status {(int)status}.";
        }
        catch (HttpRequestException failure)
        {
            return $"{server.Endpoint}: {EndpointFailure.Describe(server, failure, "the URL")}";
        }
    }
}
