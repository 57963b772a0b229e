using System.CommandLine;
using System.Text.RegularExpressions;
using Cairn.Cli.Commands;
using Cairn.Server.Commands;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>A message may name only options of the commands that can print it, or of a command that it names.</summary>
/// <remarks>Where several commands share a folder, the test cannot see which of them prints a message.</remarks>
public sealed partial class RemedyTests
{
    /// <summary>The first matching folder applies. An empty list means that any command can run the code.</summary>
    private static readonly (string Folder, string[] Commands)[] Scopes =
    [
        ("src/Cairn.Cli/Commands/Migrate/", ["migrate"]),
        ("src/Cairn.Cli/Commands/Backup/", ["backup"]),
        ("src/Cairn.Cli/Backup/", ["backup"]),
        ("src/Cairn.Cli/Mirror/", ["mirror"]),
        ("src/Cairn.Cli/Transfers/", ["cp", "mv", "rm", "sync", "diff", "mirror"]),
        ("src/Cairn.Cli/", []),
        ("src/Cairn.Migration/Settings/BucketImport.cs", ["admin", "server"]),
        ("src/Cairn.Migration/", ["migrate"]),
        ("src/Cairn.MinioDrives/", ["server"]),
        ("src/Cairn.Backup/", ["backup", "server"]),
        ("src/Cairn.StoreBackup/", ["server"]),
        ("src/Cairn.Server/Conversion/", ["server", "drive"]),
    ];

    [Fact]
    public void Messages_name_only_options_that_exist()
    {
        RootCommand root = CairnCommandLine.BuildRoot(NodeCommands.All, []);
        Dictionary<string, HashSet<string>> options = root.Subcommands.ToDictionary(
            command => command.Name,
            command => OptionsOf(command).Concat(root.Options.Select(option => option.Name)).ToHashSet());
        TidyAssert.None(
            from file in Repository.ProductSources
            let scope = Array.Find(Scopes, scope => file.Path.StartsWith(scope.Folder, StringComparison.Ordinal))
            where scope.Folder is not null
            from mention in FindOptions(file)
            let text = mention.Token.Parent!.AncestorsAndSelf().First(
                node => node is StatementSyntax or MemberDeclarationSyntax).ToString()
            let commands = options.Keys.Where(name => scope.Commands.Length == 0 || scope.Commands.Contains(name)
                || text.Contains($"cairn {name} ", StringComparison.Ordinal))
            where !commands.Any(name => options[name].Contains(mention.Option))
            select $"{file.At(mention.Token.SpanStart)} names {mention.Option}, which is no option of "
                + $"{string.Join(", ", commands)}");
    }

    /// <summary>
    /// A conversion reads no server, and it allows every import, so it prints nothing from the excluded files.
    /// </summary>
    [Fact]
    public void The_migration_names_options_only_in_remedies_that_a_conversion_replaces() => TidyAssert.None(
        from file in Repository.ProductSources
        where file.Path.StartsWith("src/Cairn.Migration/", StringComparison.Ordinal)
        where !file.Path.Contains("/Servers/", StringComparison.Ordinal)
        where Path.GetFileName(file.Path) is not ("ImportReport.cs" or "BucketImport.cs")
        from mention in FindOptions(file)
        where !mention.Token.Parent!.Ancestors().OfType<ArgumentSyntax>().Any(IsRemedy)
        select $"{file.At(mention.Token.SpanStart)} names {mention.Option}: pass the sentence to "
            + "MigrationOptions.Explain as the remedy");

    private static bool IsRemedy(ArgumentSyntax argument) =>
        argument.Parent is ArgumentListSyntax { Parent: InvocationExpressionSyntax call } list
        && call.Expression.ToString().EndsWith(".Explain", StringComparison.Ordinal)
        && list.Arguments.IndexOf(argument) == 1;

    private static IEnumerable<string> OptionsOf(Command command) =>
        command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Concat(
            command.Subcommands.SelectMany(OptionsOf));

    // A text without a space declares an option, or passes one to another program.
    private static IEnumerable<(SyntaxToken Token, string Option)> FindOptions(SourceFile file) =>
        from token in file.Syntax.DescendantTokens()
        where token.Value is string text && text.Contains(' ', StringComparison.Ordinal)
        from Match match in OptionName().Matches(token.ValueText)
        select (token, match.Value);

    [GeneratedRegex(@"(?<![\w-])--[a-z][a-z0-9]*(-[a-z0-9]+)*")]
    private static partial Regex OptionName();
}
