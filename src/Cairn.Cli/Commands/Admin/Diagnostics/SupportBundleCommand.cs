using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin support-bundle</c>: one file for whoever helps with a problem.</summary>
internal static class SupportBundleCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "support-bundle",
            "Writes a ZIP file with the state, settings, diagnostic findings and logs of all nodes. Secrets are omitted.",
            [new("For a bug report", "cairn admin support-bundle support.zip --endpoint http://node1:9000")])
        {
            Notes = """
                Nothing is uploaded. The file contains no secret keys, passwords, tokens, object data or audit records. It does
                contain host and directory names, and the logs may name buckets, objects and users.
                The exit code is 4 if a part of the bundle is missing.
                """,
        };
        var path = new Argument<FileInfo>("FILE") { Description = "The file to write; it must not exist." };
        command.Add(path);
        AdminAction.Set(command, "admin support-bundle", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            SupportBundle bundle = await SupportBundle.GatherAsync(client, cancellationToken);
            string file = parsed.GetRequiredValue(path).FullName;
            bundle.Write(file);
            bundle.Gaps.ForEach(EntryOutput.Note);
            Console.WriteLine($"Wrote {SafeText.Of(file)}. Review its contents before you share it.");
            return bundle.Gaps.Count == 0 ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }
}
