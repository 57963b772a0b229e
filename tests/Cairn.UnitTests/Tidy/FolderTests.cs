using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>The folders of a project depend on each other in one direction only.</summary>
/// <remarks>A folder includes its subfolders. The files at the root of a project count as one more folder.</remarks>
public sealed class FolderTests
{
    private const string Root = ".";

    [Fact]
    public void The_folders_of_a_project_form_no_cycle() => TidyAssert.None(
        from project in Repository.ProductSources.GroupBy(file => file.Path.Split('/')[1])
        let uses = FindUses(project.Key, [.. project])
        from folder in uses.Select(use => use.From).Distinct()
        let cycle = FindPath(uses, folder, folder, visited: [])
        where cycle is not null
        select $"{project.Key}: {string.Join(", ", cycle.Select(use => $"{use.File} uses {use.To}"))}");

    private static Use[] FindUses(string project, SourceFile[] files)
    {
        Dictionary<string, HashSet<string>> types = files.GroupBy(FolderOf).ToDictionary(
            folder => folder.Key, folder => folder.Select(file => Path.GetFileName(file.Path).Split('.')[0]).ToHashSet());
        return
        [
            .. files
                .SelectMany(file => FindUsedFolders(project, file, types).Select(used => new Use(FolderOf(file), used, file.Path)))
                .Where(use => use.From != use.To)
                .DistinctBy(use => (use.From, use.To)),
        ];
    }

    // The build rejects unused using directives. A file can use a type without one if the type is at the root or has a qualified name.
    private static IEnumerable<string> FindUsedFolders(string project, SourceFile file, Dictionary<string, HashSet<string>> types)
    {
        SyntaxToken[] tokens = [.. file.Syntax.DescendantTokens()];
        for (int index = 1; index < tokens.Length - 2; index++)
        {
            string name = tokens[index].Text;
            if (tokens[index].Parent is not SimpleNameSyntax || tokens[index - 1].Text == ".")
            {
                continue;
            }

            if (types.GetValueOrDefault(Root)?.Contains(name) == true)
            {
                yield return Root;
            }
            else if (tokens[index + 1].Text == "." && types.GetValueOrDefault(name)?.Contains(tokens[index + 2].Text) == true)
            {
                yield return name;
            }
        }

        foreach (string used in file.Syntax.Usings.Select(directive => directive.NamespaceOrType.ToString()))
        {
            if (used.StartsWith(project + ".", StringComparison.Ordinal))
            {
                yield return used.Split('.')[2];
            }
        }
    }

    private static Use[]? FindPath(Use[] uses, string from, string to, HashSet<string> visited)
    {
        foreach (Use use in uses.Where(use => use.From == from))
        {
            if (use.To == to)
            {
                return [use];
            }

            if (visited.Add(use.To) && FindPath(uses, use.To, to, visited) is { } rest)
            {
                return [use, .. rest];
            }
        }

        return null;
    }

    private static string FolderOf(SourceFile file) => file.Path.Split('/') is [_, _, var folder, _, ..] ? folder : Root;

    private sealed record Use(string From, string To, string File);
}
