using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin encryption</c>: the master keys, with which the keys of objects are encrypted.</summary>
internal static class EncryptionCommand
{
    private const int KeyBytes = 32;

    public static Command Build()
    {
        var command = new Command("encryption", "Shows, creates and rotates the master keys for encrypted objects.");
        command.Add(BuildStatus());
        command.Add(BuildCreateKey());
        command.Add(RotateCommand.Build());
        return command;
    }

    private static CommandWithExamples BuildStatus()
    {
        var command = new CommandWithExamples(
            "status",
            "Lists the master keys, the nodes that have them, and the keys that are missing.",
            [
                new("As tables", "cairn admin encryption status --endpoint http://node1:9000"),
                new("For a script", "cairn admin encryption status --json --endpoint http://node1:9000"),
            ])
        {
            Notes = "The exit code is 4 if a node lacks a key that objects need, or cannot use its master key file.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin encryption status", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            EncryptionStatus status = await client.GetEncryptionAsync(cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(JsonSerializer.Serialize(status, AdminJson.Default.EncryptionStatus));
            }
            else
            {
                EncryptionText.Write(status, Console.Out);
            }

            return EncryptionText.FindProblems(status).Any() ? ExitCodes.Findings : ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildCreateKey()
    {
        var command = new CommandWithExamples(
            "create-key",
            "Generates a master key and prints it as a line for the master key file. Does not contact a server.",
            [new("Create the first key", "(set -C; umask 077; cairn admin encryption create-key main-2026 > /etc/cairn/master-keys)")])
        {
            Notes = "Keep a copy of the line in a safe place. If you lose it, all objects encrypted with the key are lost.",
        };
        var name = new Argument<string>("NAME") { Description = "The key's name: up to 128 letters, digits and ._-/ (case-sensitive)." };
        command.Add(name);
        command.SetAction(parsed =>
        {
            string wanted = parsed.GetRequiredValue(name);
            if (wanted.Length is 0 or > 128 || wanted.Any(c => !char.IsAsciiLetterOrDigit(c) && !"._-/".Contains(c)))
            {
                Console.Error.WriteLine("cairn admin encryption create-key: NAME: expected up to 128 letters, digits and ._-/");
                return ExitCodes.Usage;
            }

            Console.WriteLine($"{wanted}:{Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyBytes))}");
            return ExitCodes.Success;
        });
        return command;
    }
}
