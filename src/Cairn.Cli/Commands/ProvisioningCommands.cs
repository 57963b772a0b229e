using System.CommandLine;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Output;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Files;
using Cairn.Provisioning.Planning;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn apply</c> and <c>cairn export</c>, which manage buckets and users through one YAML file.</summary>
internal static class ProvisioningCommands
{
    public static Command BuildApply()
    {
        CommandWithExamples command = new(
            "apply",
            "Creates and changes buckets, users, groups, roles, policies and keys to match a YAML file.",
            [
                new("Show what would change", "cairn apply store.yaml --dry-run"),
                new("Apply the file through any node", "cairn apply store.yaml --endpoint http://node1:9000"),
                new("Also remove the users, keys and settings that the file omits", "cairn apply store.yaml --prune"),
            ])
        {
            Notes = """
                A small file:
                  buckets:
                    photos: {versioning: enabled, quota: 500GiB, seed: ./photos}
                  users:
                    app: {policies: [readwrite]}
                  keys:
                    app-key: {user: app, secret: {env: APP_SECRET}}

                This command never deletes a bucket, and never deletes or replaces an object.
                """,
        };
        Argument<string> file = new("FILE") { Description = "The YAML file, or - for standard input." };
        Option<bool> dryRun = new("--dry-run") { Description = "Show the changes without making them." };
        Option<bool> prune = new("--prune")
        {
            Description = "Remove the users, groups, roles, policies and keys that their sections omit, "
                + "and the settings that a bucket omits.",
        };
        Option<bool> allowEmpty = new(DeletionGuard.EmptySourceOption) { Description = "Prune even if every section is empty." };
        command.Add(file);
        command.Add(dryRun);
        command.Add(prune);
        command.Add(allowEmpty);
        AdminAction.Set(command, "apply", (parsed, endpoint, token) =>
        {
            DeletionGuard guard = new(parsed.GetValue(allowEmpty));
            return ApplyAsync(parsed.GetRequiredValue(file), endpoint, parsed.GetValue(dryRun), parsed.GetValue(prune), guard, token);
        });
        return command;
    }

    public static Command BuildExport()
    {
        CommandWithExamples command = new(
            "export",
            "Prints the buckets, users, groups, roles, policies and keys as a YAML file for 'cairn apply', "
                + "without secrets.",
            [new("Save the configuration of a store", "cairn export --endpoint http://node1:9000 > store.yaml")]);
        AdminAction.Set(command, "export", async (_, endpoint, token) =>
        {
            using Provisioner provisioner = new(endpoint);
            try
            {
                string yaml = await provisioner.ExportAsync(token);
                await using StreamWriter output = new(DataOutput.Open());
                await output.WriteAsync(yaml);
                return ExitCodes.Success;
            }
            catch (Exception failure) when (failure is ProvisioningException or S3Exception)
            {
                Report("export", failure);
                return ExitCodes.Failure;
            }
        });
        return command;
    }

    private static async Task<int> ApplyAsync(
        string file, S3ClientOptions endpoint, bool isDryRun, bool prunes, DeletionGuard guard, CancellationToken token)
    {
        int failureCode = ExitCodes.Usage;
        IReadOnlyList<Change>? changes = null;
        AppliedChanges applied = new();
        try
        {
            Declaration declaration = DeclarationFile.Load(file, Environment.GetEnvironmentVariable);
            if (!declaration.HasSections)
            {
                throw new ProvisioningException("The file declares nothing. 'cairn apply --help' shows an example.");
            }

            failureCode = ExitCodes.Failure;
            using ProgressLine progress = new(Console.Error, Console.IsErrorRedirected);
            using Provisioner provisioner = new(endpoint, applied.AddStep)
            {
                Applied = applied.Complete,
                ShowSeedProgress = (uploaded, total) => progress.Show($"Uploaded {uploaded:N0} of {total:N0} files"),
            };
            IReadOnlyList<Change> planned = await provisioner.PlanAsync(declaration, prunes, token);
            if (guard.FindRefusal(declaration.ItemIds.Count(), planned.Count(change => change.Kind == ChangeKind.Remove)) is { } refusal)
            {
                throw new ProvisioningException($"{file}: {refusal}.");
            }

            failureCode = ExitCodes.Usage;
            if (!await provisioner.TryCheckAsync(planned, token))
            {
                Console.Error.WriteLine(
                    "cairn apply: the store could not check the file in advance, so it may still refuse a change.");
            }

            failureCode = ExitCodes.Failure;
            changes = planned;
            Show(changes);
            await provisioner.ApplyAsync(isDryRun ? [] : changes, token);
        }
        catch (Exception failure) when (failure is ProvisioningException or S3Exception)
        {
            Report("apply", failure);
            Console.Error.WriteLine(changes is null
                ? "Nothing was changed."
                : $"Completed {applied.Count} of {changes.Count} changes. "
                    + "Fix the problem and run the command again to apply the rest.");
            return failureCode;
        }
        finally
        {
            applied.WriteReport();
        }

        (int created, int updated, int removed) = (Count(ChangeKind.Create), Count(ChangeKind.Update), Count(ChangeKind.Remove));
        Console.WriteLine(changes.Count == 0 ? "No changes. The store matches the file."
            : isDryRun ? $"Dry run: {created} to create, {updated} to change, {removed} to remove."
            : $"Done: {created} created, {updated} changed, {removed} removed.");
        return ExitCodes.Success;

        int Count(ChangeKind kind) => changes.Count(change => change.Kind == kind);
    }

    private static void Show(IReadOnlyList<Change> changes)
    {
        foreach (Change change in changes)
        {
            char sign = change.Kind switch { ChangeKind.Create => '+', ChangeKind.Remove => '-', _ => '~' };
            Console.WriteLine($"{sign} {SafeText.Of(change.ItemId)}");
            foreach (string line in change.Diff)
            {
                Console.WriteLine($"    {SafeText.Of(line)}");
            }
        }
    }

    private static void Report(string command, Exception failure)
    {
        foreach (string problem in (failure as ProvisioningException)?.Problems ?? [failure.Message])
        {
            Console.Error.WriteLine($"cairn {command}: {SafeText.Of(problem)}");
        }
    }
}
