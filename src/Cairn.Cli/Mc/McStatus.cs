using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc admin info</c> and <c>mc ping</c>, for scripts that wait on their exit codes.</summary>
internal static class McStatus
{
    public static async Task ShowAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        await admin.GetClusterAsync(session.Token);
        session.Report.Print($"`{session.Operands[0]}` is online. For details, run 'cairn admin status'.", []);
    }

    public static async Task PingAsync(McSession session)
    {
        if (!int.TryParse(session.Arguments.Find("count"), out int count) || count < 1)
        {
            throw new UsageException("Give the number of pings with -c. To wait for a server, use 'mc ready'.");
        }

        using S3Client client = new(session.GetServer(session.Operands[0]));
        for (int ping = 1; ping <= count; ping++)
        {
            await Task.Delay(TimeSpan.FromSeconds(ping == 1 ? 0 : 1), session.Token);
            (HttpStatusCode status, _) = await client.ProbeAsync("/minio/health/live", session.Token);
            if (status != HttpStatusCode.OK)
            {
                throw new IOException($"The server responded with status {(int)status}.");
            }

            session.Report.Print($"{ping}: {session.Operands[0]} status=ok", []);
        }
    }
}
