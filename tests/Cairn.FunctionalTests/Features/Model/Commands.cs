using System.Text;
using Cairn.Cli;
using Cairn.Cli.Commands;
using Cairn.FunctionalTests.Hosting;
using Cairn.Server.Commands;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Runs the commands of <c>cairn</c> in the test's process, and collects what each of them prints.</summary>
internal static class Commands
{
    private static readonly AsyncLocal<StringBuilder?> Printed = new();

    // Commands read the credentials of a second server only from variables. All stores of the tests have the same root.
    static Commands()
    {
        foreach (string side in (string[])["SOURCE", "TARGET"])
        {
            Environment.SetEnvironmentVariable($"{side}_ACCESS_KEY_ID", S3Server.AccessKey);
            Environment.SetEnvironmentVariable($"{side}_SECRET_ACCESS_KEY", S3Server.SecretKey);
        }

        Console.SetOut(new Splitter(Console.Out));
        Console.SetError(new Splitter(Console.Error));
    }

    /// <summary>Returns the options that connect a command to a store as the owner of its bucket.</summary>
    public static string[] Connect(ModelStore store, Uri? address = null) =>
        ["--endpoint", $"{address ?? store.Address}", "--access-key", store.Owner.AccessKey, $"--secret-key={store.Owner.SecretKey}"];

    /// <param name="run">Receives the command and its output.</param>
    /// <param name="mayFail">Whether the model knows a reason for a failure. Without one, a failure fails the seed.</param>
    /// <param name="words">The arguments.</param>
    public static async Task<(bool IsSuccess, string Output)> RunAsync(FeatureRun run, bool mayFail, params string[] words)
    {
        StringBuilder printed = Printed.Value = new StringBuilder();
        run.Log($"cairn {string.Join(' ', words.TakeWhile(word => word != "--access-key"))}");
        int code = await CairnCommandLine.RunAsync(words, NodeCommands.All);
        string output = printed.ToString().TrimEnd();
        run.Log($"      exit code {code}: {output.ReplaceLineEndings("\n            ")}");
        Assert.True(code == ExitCodes.Success || (mayFail && code != ExitCodes.Usage), "The command has failed without a reason.");
        return (code == ExitCodes.Success, output);
    }

    private sealed class Splitter(TextWriter console) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(string? value)
        {
            if (Printed.Value is not { } printed)
            {
                console.Write(value);
                return;
            }

            lock (printed)
            {
                printed.Append(value);
            }
        }

        public override void WriteLine(string? value) => Write(value + NewLine);
    }
}
