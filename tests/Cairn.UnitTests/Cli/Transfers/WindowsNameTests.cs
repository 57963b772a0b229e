using System.Text.RegularExpressions;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Credentials;
using Cairn.Primitives.Files;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>Keys, paths and patterns under the rules of Windows.</summary>
public sealed partial class WindowsNameTests
{
    private static readonly string[] HarmlessPieces =
        ["a", "b", "\u00fc", "1", "~1", ".txt", "con", "NUL", "Com", "lpt", "/"];

    private static readonly string[] RiskyPieces =
    [
        ".", "..", " ", "\\", "C:", "::$DATA", "<", ">", "\"", "|", "?", "*",
        "\0", "\t", "\u00b9", "in$", "aux", "prn",
    ];

    [Theory]
    [InlineData("CON", "device")]
    [InlineData("a/nul.tar.gz", "device")]
    [InlineData("Aux .txt/b", "device")]
    [InlineData("com1", "device")]
    [InlineData("LPT\u00b3.log", "device")]
    [InlineData("conout$", "device")]
    [InlineData("a.", "at the end")]
    [InlineData("a /b", "at the end")]
    [InlineData(".. /up", "at the end")]
    [InlineData(@"..\up", "backslash")]
    [InlineData(@"\\server\share\file", "backslash")]
    [InlineData("C:/Windows/file", "':'")]
    [InlineData("C:file", "':'")]
    [InlineData("file.txt:stream", "':'")]
    [InlineData("what?", "'?'")]
    [InlineData("line\nbreak", "control")]
    public void A_name_that_Windows_forbids_or_changes_is_refused_with_the_reason(string key, string reason)
    {
        Assert.Contains(reason, FileNameRules.Windows.FindWindowsProblem(key), StringComparison.Ordinal);
        Assert.False(key.Split('/').All(FileNameRules.Windows.Allows));
        Assert.True(
            key.Split('/').All(segment => FileNameRules.Linux.Allows(segment) && FileNameRules.MacOS.Allows(segment)));
    }

    [Theory]
    [InlineData("console")]
    [InlineData("com10")]
    [InlineData("a.con")]
    [InlineData(".nul")]
    [InlineData(" leading space")]
    [InlineData("photo~1.jpg")]
    public void A_similar_name_is_allowed(string name) => Assert.True(FileNameRules.Windows.Allows(name));

    [Fact]
    public void Only_Linux_limits_the_bytes_of_a_name()
    {
        FileNameRules[] all = [FileNameRules.Linux, FileNameRules.MacOS, FileNameRules.Windows];

        Assert.Equal([false, true, true], all.Select(rules => rules.Allows(new string('\u00fc', 255))));
        Assert.DoesNotContain(all, rules => rules.Allows(new string('a', 256)));
    }

    [Fact]
    public void A_random_key_is_allowed_exactly_if_Windows_would_store_it_unchanged()
    {
        Random random = new(2);
        for (int round = 0; round < 50_000; round++)
        {
            string key = ChooseKey(random);
            Assert.Equal((key, IsStoredUnchanged(key)), (key, key.Split('/').All(FileNameRules.Windows.Allows)));
        }
    }

    [Theory]
    [InlineData(@"C:\photos\cat.jpg", "C:/photos/", "cat.jpg")]
    [InlineData(@"C:\", "C:/", "")]
    [InlineData("C://photos", "C://", "photos")]
    [InlineData("C:cat.jpg", "C:./", "cat.jpg")]
    [InlineData("d:", "d:./", "")]
    [InlineData(@"\\server\share\cat.jpg", "//server/share/", "cat.jpg")]
    [InlineData(@".\photos\", "./photos/", "")]
    [InlineData(@"s3://bucket/a\b", "s3://bucket/", @"a\b")]
    public void A_path_is_split_at_backslashes_and_a_key_is_not(string text, string parent, string name)
    {
        var operand = Operand.Parse(text, isWindows: true);

        Assert.Equal((parent, name), (operand.Parent.ToString(), operand.Name));
    }

    [Theory]
    [InlineData(@"keep\*", true)]
    [InlineData(@"C:\data\keep", true)]
    [InlineData("c:/data/keep/*", true)]
    [InlineData("C:/data/keep/*", false)]
    [InlineData(@"keep/\[1\]*", false)]
    public void A_pattern_that_looks_like_a_Windows_path_and_protects_nothing_is_reported(
        string pattern, bool isReported)
    {
        Assert.Equal(isReported, PatternGuard.FindWindowsPath(pattern, "C:/data/", FileNameRules.Windows) is not null);
        Assert.Null(PatternGuard.FindWindowsPath(pattern, "/data/", FileNameRules.Linux));
    }

    [Theory]
    [InlineData("~/.aws", true, "USERPROFILE/.aws")]
    [InlineData(@"~\.aws", true, @"USERPROFILE\.aws")]
    [InlineData("~/.aws", false, "HOME/.aws")]
    [InlineData(@"~\.aws", false, @"~\.aws")]
    public void The_home_folder_comes_from_the_variable_of_the_system(string path, bool isWindows, string expected) =>
        Assert.Equal(expected, HomeFolder.Expand(path, variable => variable, isWindows));

    [Fact]
    public async Task A_backup_in_a_folder_refuses_a_bucket_with_the_name_of_a_device()
    {
        string root = Path.Join(Path.GetTempPath(), $"cairn-names-{Guid.NewGuid():N}");
        FolderFiles files = new(root) { Names = FileNameRules.Windows };

        await Assert.ThrowsAsync<BackupException>(
            () => files.PutAsync("runs/aux.logs/1", new byte[1], TestContext.Current.CancellationToken));

        Assert.False(Path.Exists(root));
    }

    internal static string ChooseKey(Random random) => string.Concat(Enumerable.Range(0, random.Next(1, 6))
        .Select(_ => random.GetItems(random.Next(4) == 0 ? RiskyPieces : HarmlessPieces, 1)[0]));

    /// <summary>
    /// Follows the steps in which Windows resolves a relative path, and compares the result with the key.
    /// </summary>
    internal static bool IsStoredUnchanged(string key)
    {
        List<string> resolved = [];
        foreach (string segment in key.Split('/', '\\'))
        {
            if (segment == ".." && resolved.Count > 0)
            {
                resolved.RemoveAt(resolved.Count - 1);
            }
            else if (segment.Split(':')[0].TrimEnd('.', ' ') is { Length: > 0 } name && !NoFile().IsMatch(name))
            {
                resolved.Add(name);
            }
        }

        return resolved.Count > 0 && string.Join('/', resolved) == key;
    }

    [GeneratedRegex(
        @"[\x00-\x1f<>""|?*]|^(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[0-9\u00b9\u00b2\u00b3]) *(\.|$)",
        RegexOptions.IgnoreCase)]
    private static partial Regex NoFile();
}
