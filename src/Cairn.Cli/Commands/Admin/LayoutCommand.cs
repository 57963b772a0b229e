using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Input;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin layout</c>: which drives hold what, and changing that while the store is used.</summary>
internal static class LayoutCommand
{
    private const string AnyNode = "--endpoint http://node1:9000";

    public static Command Build()
    {
        var command = new Command(
            "layout",
            "Shows how data is distributed, and changes drives, nodes and the erasure code while the store is online.");
        command.Add(BuildShow());
        command.Add(BuildPlan());
        command.Add(BuildApply());
        command.Add(BuildSwitch(
            "stop",
            "Pauses data moves and re-encoding. Moves in progress finish, and the store keeps serving requests.",
            static (client, token) => client.StopLayoutAsync(token)));
        command.Add(BuildSwitch(
            "resume",
            "Resumes the data moves and the re-encoding that were paused.",
            static (client, token) => client.ResumeLayoutAsync(token)));
        return command;
    }

    private static CommandWithExamples BuildShow()
    {
        var command = new CommandWithExamples(
            "show",
            "Shows the layout, the progress of layout changes, and the nodes that are waiting to join.",
            [
                new("As a table, with the credential from the environment", $"cairn admin layout show {AnyNode}"),
                new("For a script that waits until data moves finish", $"cairn admin layout show {AnyNode} --json"),
            ]);
        var json = new Option<bool>("--json") { Description = "Write JSON as the admin API returns it." };
        command.Add(json);
        AdminAction.Set(command, "admin layout show", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            Show(await client.GetLayoutAsync(cancellationToken), parsed.GetValue(json));
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildPlan()
    {
        var command = new CommandWithExamples(
            "plan",
            "Shows the capacity and safety before and after a layout change, and what it would move. Changes nothing.",
            [
                new("Add all nodes that are waiting to join", $"cairn admin layout plan {AnyNode}"),
                new("Use 12 data and 4 parity shards", $"cairn admin layout plan --code 12+4 {AnyNode}"),
                new("Drain a node", $"cairn admin layout plan --drain node2:9000 {AnyNode}"),
                new("Replace a node with a waiting one", $"cairn admin layout plan --add node5:9000 --drain node1:9000 {AnyNode}"),
            ]);
        var change = new LayoutChangeOptions(command);
        AdminAction.Set(command, "admin layout plan", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            LayoutChangeRequest request = change.Read(parsed);
            await CheckSupportAsync(client, request, cancellationToken);
            Show(await client.PlanLayoutAsync(request, cancellationToken), change.IsJson(parsed));
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildApply()
    {
        var command = new CommandWithExamples(
            "apply",
            "Changes the layout. Data starts moving immediately, while the store stays online.",
            [
                new("Add all nodes that are waiting to join", $"cairn admin layout apply {AnyNode}"),
                new("Add them, but keep the erasure code", $"cairn admin layout apply --keep-code {AnyNode}"),
                new("Change the erasure code to 4 parity shards", $"cairn admin layout apply --code EC:4 {AnyNode}"),
                new("Let the code follow the size of the store", $"cairn admin layout apply --code auto {AnyNode}"),
                new(
                    "Apply a plan only if the layout is still the one it was based on",
                    $"cairn admin layout apply --drain node2:9000 --epoch 7 {AnyNode}"),
                new("Give a node with larger drives twice as much data", $"cairn admin layout apply --weight node3:9000=2 {AnyNode}"),
                new(
                    "Put the nodes of one rack in the same zone",
                    $"cairn admin layout apply --zone node1:9000=rack1 --zone node2:9000=rack1 {AnyNode}"),
            ])
        {
            Notes = """
                Each partition is copied, and the copy is verified, before the original is deleted. You can shut a node down
                permanently once layout show reports that its drives have left. A node failure during a move leaves nothing half done.
                An automatic erasure code changes when the store grows by several drives, unless drives are drained or
                offline. A change of the code can be paused, but not canceled, and the number of shards can never be
                reduced. In a terminal, the command shows the plan first, and asks if it drains, changes the code or has
                warnings.
                """,
        };
        var change = new LayoutChangeOptions(command);
        var epoch = new Option<long?>("--epoch")
        {
            HelpName = "number",
            Description = "Refuse the change unless the layout still has this epoch (version number), which layout plan prints.",
        };
        command.Add(epoch);
        var confirmation = new Confirmation(command);
        AdminAction.Set(command, "admin layout apply", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            LayoutChangeRequest request = change.Read(parsed) with { Epoch = parsed.GetValue(epoch) };
            await CheckSupportAsync(client, request, cancellationToken);
            bool asks = confirmation.WillAsk(parsed);
            if (asks && !await ReviewAsync(client, request, cancellationToken))
            {
                return ExitCodes.Failure;
            }

            LayoutPlanReport applied = await client.ApplyLayoutAsync(request, cancellationToken);
            if (asks && !change.IsJson(parsed))
            {
                Console.WriteLine("The change has begun. 'cairn admin layout show' shows its progress.");
            }
            else
            {
                Show(applied, change.IsJson(parsed));
            }

            return ExitCodes.Success;
        });
        return command;
    }

    // The epoch cannot tie the change to the plan: it advances during moves, but not when a new drive begins to wait.
    private static async Task<bool> ReviewAsync(
        AdminClient client, LayoutChangeRequest request, CancellationToken cancellationToken)
    {
        LayoutPlanReport plan = await client.PlanLayoutAsync(request, cancellationToken);
        LayoutText.Write(plan, Console.Error);
        Console.Error.WriteLine();
        if (!Confirm(plan, request))
        {
            return false;
        }

        LayoutPlanReport now = await client.PlanLayoutAsync(request, cancellationToken);
        if (now.After?.Code != plan.After?.Code
            || !now.Drives.Select(drive => drive.Id).SequenceEqual(plan.Drives.Select(drive => drive.Id)))
        {
            throw new IOException("The plan has changed in the meantime, and was not applied. Run the command again.");
        }

        return true;
    }

    private static bool Confirm(LayoutPlanReport plan, LayoutChangeRequest request)
    {
        bool hasWarnings = plan.Warning is not null || plan.Warnings is { Count: > 0 };
        string text = hasWarnings ? "The plan above has warnings. " : "";
        if (plan.ChangesCode)
        {
            text += $"The erasure code will change from {plan.Before?.Code} to {plan.After?.Code}. ";
        }

        if (request.Drain.Count > 0)
        {
            text += $"{string.Join(", ", request.Drain)} will be emptied and then leave the store.";
        }

        return plan.ChangesCode || request.Drain.Count > 0
            ? Confirmation.Ask(text.TrimEnd())
            : !hasWarnings || Confirmation.AskToContinue(text.TrimEnd());
    }

    private static CommandWithExamples BuildSwitch(
        string name, string description, Func<AdminClient, CancellationToken, Task<LayoutReport>> call)
    {
        var command = new CommandWithExamples(
            name, description, [new("Through any node", $"cairn admin layout {name} {AnyNode}")]);
        AdminAction.Set(command, $"admin layout {name}", async (_, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            Show(await call(client, cancellationToken), isJson: false);
            return ExitCodes.Success;
        });
        return command;
    }

    // An older server would ignore the code and apply the rest of the request.
    private static async Task CheckSupportAsync(
        AdminClient client, LayoutChangeRequest request, CancellationToken cancellationToken)
    {
        bool concernsCode = request.Code is not null || request.KeepCode;
        if (concernsCode && (await client.GetLayoutAsync(cancellationToken)).Code is null)
        {
            throw new IOException(
                "This node runs a release that cannot change or fix the erasure code. Update all nodes first.");
        }
    }

    private static void Show(LayoutReport report, bool isJson)
    {
        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(report, AdminJson.Default.LayoutReport));
        }
        else
        {
            LayoutText.Write(report, Console.Out);
        }
    }

    private static void Show(LayoutPlanReport plan, bool isJson)
    {
        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(plan, AdminJson.Default.LayoutPlanReport));
        }
        else
        {
            LayoutText.Write(plan, Console.Out);
        }
    }
}
