using System.CommandLine;
using System.Text.RegularExpressions;
using Cairn.Admin.Minio;
using Cairn.Admin.Routing;
using Cairn.Cli.Commands;
using Cairn.S3.Routing;
using Cairn.Server.Commands;
using Cairn.SystemTests.Harness;
using Cairn.TablesApi.Rest;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Lists everything in the product that could write or delete, and what the model has to say about it.</summary>
/// <remarks>
/// Purpose: a new operation, command or job must be exercised by a feature, or have a reason in unmodeled.txt. The names come from the
/// product's own tables. Jobs have no table in the code, so they come from the manual's, and each seed checks those of its nodes.
/// </remarks>
internal static partial class ProductTables
{
    public const string Remedy = "Exercise each of these in a feature of tests/Cairn.FunctionalTests/Features and add it to that "
        + "feature's Covers property, or give a reason in unmodeled.txt";

    private static readonly Lazy<string[]> Names = new(() =>
    [
        .. Feature.CreateAll().SelectMany(feature => feature.Covers).Distinct(),
        .. File.ReadLines(Path.Combine(RepositoryFolder.Root, "tests/Cairn.FunctionalTests/Features/unmodeled.txt"))
            .Where(line => line.Length > 0 && line[0] != '#')
            .SelectMany(line => line.Split(": ") is [var kind, var names] ? names.Split(", ").Select(name => $"{kind} {name}") : [line]),
    ]);

    public static string[] Registered => Names.Value;

    public static string[] ListWriters() =>
    [
        .. OperationTable.Rows.Where(row => row.Handler is not null && MayWrite(row.Method)).Select(row => $"s3 {row.Name}")
            .Concat(AdminTable.Rows.Where(row => MayWrite(row.Method)).Select(row => $"admin {row.Name}"))
            .Concat(MinioTable.Rows.Where(row => MayWrite(row.Method)).Select(row => $"minio {row.Name}"))
            .Concat(RouteTable.Rows.Concat(RouteTable.Catalog).Where(row => MayWrite(row.Method)).Select(row => $"tables {row.Operation}"))
            .Concat(ListCommands().Where(name => !IsAdminCommand(name)).Select(name => $"cairn {name}"))
            .Concat(ListJobs().Select(name => $"job {name}"))
            .Distinct(),
    ];

    public static void CheckJobs(IEnumerable<string> running)
    {
        string[] unknown = [.. running.Distinct().Select(name => $"job {name}").Where(job => !Registered.Any(name => Matches(name, job)))];
        Assert.True(unknown.Length == 0, $"{Remedy}: {string.Join(", ", unknown)}");

        static bool Matches(string name, string job) =>
            name == job || (name.EndsWith("...", StringComparison.Ordinal) && job.StartsWith(name[..^3], StringComparison.Ordinal));
    }

    /// <summary>Lists the top-level commands and their subcommands.</summary>
    private static IEnumerable<string> ListCommands()
    {
        return CairnCommandLine.BuildRoot(NodeCommands.All, []).Subcommands.SelectMany(List);

        static IEnumerable<string> List(Command command) => command.Subcommands
            .SelectMany(List).Select(name => $"{command.Name} {name}")
            .Concat(command.Action is null ? [] : [command.Name]);
    }

    private static bool MayWrite(string method) => method is not ("GET" or "HEAD");

    /// <summary>These commands act through the admin API, whose operations are listed.</summary>
    private static bool IsAdminCommand(string name) => name.StartsWith("admin ", StringComparison.Ordinal);

    private static IEnumerable<string> ListJobs() => File.ReadLines(Path.Combine(RepositoryFolder.Root, "docs/operate/healing.md"))
        .SkipWhile(line => line != "## Background jobs").Skip(1)
        .TakeWhile(line => !line.StartsWith('#'))
        .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
        .SelectMany(line => QuotedName().Matches(line.Split('|')[1]).Select(match => match.Groups[1].Value));

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex QuotedName();
}
