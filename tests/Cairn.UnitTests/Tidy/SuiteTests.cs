using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>Every test class is in exactly one suite, and test.sh runs that suite of its project.</summary>
public sealed class SuiteTests
{
    /// <summary>In these projects a class that names no suite is in the gate.</summary>
    private static readonly string[] GateProjects = ["Cairn.UnitTests", "Cairn.FunctionalTests"];

    [Fact]
    public void Every_test_class_is_in_exactly_one_suite_that_is_run()
    {
        string table = Repository.Read("tests/suites.txt");
        TidyAssert.None(
            from project in Repository.Files("Tests.csproj").Select(Path.GetFileNameWithoutExtension)
            from problem in FindProblems(project, table)
            select problem);
    }

    /// <summary>The runner adds the traits of a method or a base class to those of the class, which would give it two suites.</summary>
    [Fact]
    public void Only_sealed_classes_name_a_suite() => TidyAssert.None(
        from file in Repository.Sources
        from attribute in file.Syntax.DescendantNodes().OfType<AttributeSyntax>()
        where FindSuite(attribute) is not null
        where attribute.Parent?.Parent is not ClassDeclarationSyntax type || !HasModifier(type, "sealed")
        select $"{file.At(attribute)} names a suite, but not for a sealed class");

    private static IEnumerable<string> FindProblems(string project, string table)
    {
        ClassDeclarationSyntax[] types =
        [
            .. from file in Repository.Sources
               where file.Path.StartsWith($"tests/{project}/", StringComparison.Ordinal)
               from type in file.Syntax.DescendantNodes().OfType<ClassDeclarationSyntax>()
               select type,
        ];
        ILookup<string, ClassDeclarationSyntax> byName = types.ToLookup(type => type.Identifier.Text);

        // The parts of a partial class share a folder and a name.
        foreach (var parts in types.GroupBy(type => $"{Path.GetDirectoryName(type.SyntaxTree.FilePath)}/{type.Identifier.Text}"))
        {
            if (parts.Any(type => HasModifier(type, "abstract")) || !parts.Any(type => HasTests(type, byName)))
            {
                continue;
            }

            string[] suites = [.. parts.SelectMany(AttributesOf).Select(FindSuite).OfType<string>()];
            if (suites.Length == 0 && GateProjects.Contains(project))
            {
                suites = ["gate"];
            }

            if (suites.Length != 1)
            {
                yield return $"{parts.Key} names {suites.Length} suites: give it one attribute such as [Trait(\"suite\", \"system\")]";
            }
            else if (Regex.Count(table, $@"(?m)^{Regex.Escape(suites[0])}/\S+ +{Regex.Escape(project)} +[1-9]\d*$") != 1)
            {
                yield return $"{parts.Key} needs one part of {suites[0]} without patterns in tests/suites.txt";
            }
        }
    }

    private static bool HasTests(ClassDeclarationSyntax type, ILookup<string, ClassDeclarationSyntax> byName)
    {
        if (type.Members.SelectMany(AttributesOf).Any(attribute => attribute.Name.ToString() is "Fact" or "Theory"))
        {
            return true;
        }

        return type.BaseList?.Types[0].Type is SimpleNameSyntax parent
            && byName[parent.Identifier.Text].Any(other => other != type && HasTests(other, byName));
    }

    private static IEnumerable<AttributeSyntax> AttributesOf(MemberDeclarationSyntax member) =>
        member.AttributeLists.SelectMany(list => list.Attributes);

    private static bool HasModifier(ClassDeclarationSyntax type, string modifier) => type.Modifiers.Any(token => token.Text == modifier);

    private static string? FindSuite(AttributeSyntax attribute) =>
        attribute.Name.ToString() == "Trait" && attribute.ArgumentList?.Arguments is [var key, var value] && key.ToString() == "\"suite\""
            ? value.ToString().Trim('"')
            : null;
}
