using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin encryption rotate</c>: replaces master keys in all objects, and says which are free.</summary>
internal static class RotateCommand
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // A node that is restarted is back within it, and so is a balancer that lost one.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Uploads that end while a rotation goes on can keep a key in use.</summary>
    private const int MostRounds = 3;

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "rotate",
            "Switches existing objects to the current master key (the key that new objects use). Object data is not rewritten.",
            [
                new("Replace all older keys", "cairn admin encryption rotate --endpoint http://node1:9000"),
                new("Replace one key only", "cairn admin encryption rotate --from main-2026 --endpoint http://node1:9000"),
            ])
        {
            Notes = """
                The rotation continues if you stop this command or a node is killed. Run the command again to follow its progress.
                The exit code is 4 if an older key is still needed.
                """,
        };
        var from = new Option<string?>("--from") { HelpName = "key", Description = "Replace only this master key." };
        command.Add(from);
        AdminAction.Set(command, "admin encryption rotate", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            string? replaced = parsed.GetValue(from);
            RotationStatus rotation = null!;
            string[] needed = [];
            string[] free = [];
            MasterKeyStatus[] defaults = [];
            for (int round = 0; round < MostRounds && (round == 0 || (needed.Length > defaults.Length && rotation.Failed == 0)); round++)
            {
                rotation = await client.RotateMasterKeysAsync(replaced, cancellationToken);
                (rotation, EncryptionStatus status) = await FollowAsync(client, rotation, cancellationToken);
                needed = [.. FindReplaced(status, rotation).Where(key => key.UnusedSince is null).Select(key => NameOf(key, status))];
                defaults = [.. FindReplaced(status, rotation).Where(key => key.DefaultOf is not null)];
                free = [.. FindReplaced(status, rotation).Where(key => key.UnusedSince is not null).Select(key => NameOf(key, status))];
            }

            Console.WriteLine($"Rotation to {rotation.Target}: {EncryptionText.ProgressOf(rotation)}");
            foreach (MasterKeyStatus key in defaults)
            {
                string buckets = string.Join(", ", key.DefaultOf!);
                Console.WriteLine($"The default encryption of {buckets} uses {key.Name}. "
                    + "Change that bucket setting to another key and rotate again.");
            }

            if (free.Length > 0)
            {
                Console.WriteLine($"No longer needed: {string.Join(", ", free)}.");
            }

            Console.WriteLine(needed.Length == 0
                ? $"Keep {rotation.Target}: objects need it."
                : $"Still needed: {string.Join(", ", needed)}. Keep them in the master key file; "
                    + "see 'cairn admin encryption status' and the logs.");
            return needed.Length == 0 ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }

    private static IEnumerable<MasterKeyStatus> FindReplaced(EncryptionStatus status, RotationStatus rotation)
    {
        // The keys are in the order of the key file, where the first key of a name is the one that encrypts.
        string? target = status.Keys.FirstOrDefault(key => key.Name == rotation.Target)?.Fingerprint;
        return status.Keys.Where(key => key.UsedSince is not null
            && key.Fingerprint != target
            && (rotation.From is null || key.Name == rotation.From));
    }

    private static string NameOf(MasterKeyStatus key, EncryptionStatus status) =>
        status.Keys.Count(other => other.Name == key.Name) > 1 ? $"{key.Name} ({key.Fingerprint})" : key.Name;

    private static async Task<(RotationStatus Rotation, EncryptionStatus Status)> FollowAsync(
        AdminClient client, RotationStatus rotation, CancellationToken cancellationToken)
    {
        using var progress = new ProgressLine(Console.Error, Console.IsErrorRedirected);
        TimeSpan silent = TimeSpan.Zero;
        while (true)
        {
            progress.Show(EncryptionText.ProgressOf(rotation));
            try
            {
                EncryptionStatus status = await client.GetEncryptionAsync(cancellationToken);
                (rotation, silent) = (status.Rotation ?? rotation, TimeSpan.Zero);
                if (rotation.Ended is not null)
                {
                    return (rotation, status);
                }
            }
            catch (HttpRequestException) when (silent < Patience)
            {
                silent += Period;
            }

            await Task.Delay(Period, cancellationToken);
        }
    }
}
