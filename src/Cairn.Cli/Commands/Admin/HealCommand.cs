using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin heal</c>: has all nodes check what is stored, and waits for what they find.</summary>
internal static class HealCommand
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // A node that is restarted is back within it, and so is a balancer that lost one.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "heal",
            "Checks that all stored data is on its drives, and rebuilds missing or damaged data.",
            [
                new("Check that all data is present", "cairn admin heal --endpoint http://node1:9000"),
                new("Also read a bucket's data and compare it with its checksums and ETags", "cairn admin heal --verify photos"),
                new("Only keys that begin with 2024/", "cairn admin heal photos/2024/"),
                new("For a script", "cairn admin heal --json"),
            ])
        {
            Notes = """
                Cairn heals automatically; use this command to check right away. Each node checks its own drives and leaves
                capacity for client requests. The check continues if you stop the command. Run the command again to follow it.
                With --verify, wrong shards are replaced too. An object that cannot be repaired is listed as lost.
                The exit code is 0 if nothing is missing or damaged at the end, and 4 otherwise.
                """,
        };
        var target = new Argument<string?>("BUCKET[/PREFIX]")
        {
            Arity = ArgumentArity.ZeroOrOne,
            Description = "Check only this bucket, or only its keys with this prefix.",
        };
        var verify = new Option<bool>("--verify")
        {
            Description = "Read all data and compare it with its checksums and ETags. By default, only check that it is present.",
        };
        var json = new Option<bool>("--json") { Description = "Write the result as JSON, as the admin API returns it." };
        command.Add(target);
        command.Add(verify);
        command.Add(json);
        AdminAction.Set(command, "admin heal", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            HealRequest request = RequestOf(parsed.GetValue(target), parsed.GetValue(verify));
            if (await TryStartAsync(client, request, cancellationToken) is not { } report)
            {
                Console.Error.WriteLine(
                    $"cairn admin heal: {endpoint.Endpoint} runs an older release that cannot start a check; "
                        + "set --endpoint to an upgraded node");
                return ExitCodes.Unavailable;
            }

            if (!report.IsNew)
            {
                Console.Error.WriteLine($"A check is already running: {HealText.Describe(report)}");
            }

            report = await FollowAsync(client, report, cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(JsonSerializer.Serialize(report, AdminJson.Default.HealReport));
            }
            else
            {
                HealText.Write(report, Console.Out);
            }

            // A verification that compared no contents must not pass for one that found no damage.
            return report is { IsWhole: true } and ({ Verify: false } or { Contents: not null }) ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }

    private static async Task<HealReport?> TryStartAsync(
        AdminClient client, HealRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await client.StartHealAsync(request, cancellationToken);
        }
        catch (AdminException failure) when (failure.Code == "NoSuchOperation")
        {
            return null;
        }
    }

    internal static HealRequest RequestOf(string? target, bool verify)
    {
        string[] parts = (target ?? "").Split('/', 2);
        return new HealRequest
        {
            Bucket = parts[0].Length == 0 ? null : parts[0],
            Prefix = parts.Length > 1 && parts[1].Length > 0 ? parts[1] : null,
            Verify = verify,
        };
    }

    private static async Task<HealReport> FollowAsync(AdminClient client, HealReport report, CancellationToken cancellationToken)
    {
        using var progress = new ProgressLine(Console.Error, Console.IsErrorRedirected);
        TimeSpan silent = TimeSpan.Zero;
        while (report.State == "running")
        {
            progress.Show(HealText.ProgressOf(report));
            await Task.Delay(Period, cancellationToken);
            try
            {
                HealReport next = await client.GetHealAsync(cancellationToken);
                if (next.Id != report.Id)
                {
                    // Somebody has begun another one since: this one is over, and its end was not seen.
                    return report with { State = "done", IsWhole = false };
                }

                (report, silent) = (next, TimeSpan.Zero);
            }
            catch (HttpRequestException) when (silent < Patience)
            {
                silent += Period;
            }
        }

        return report;
    }
}
