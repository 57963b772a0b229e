using System.Text.Json;

namespace Cairn.FunctionalTests.Sessions;

/// <summary>Builds policies from statements in which single quotes stand for double quotes.</summary>
internal static class TestPolicies
{
    public const string TrustsEverybody = "{'Effect':'Allow','Principal':'*','Action':'sts:AssumeRole'}";

    public static JsonElement Of(string statements) =>
        JsonElement.Parse($"{{'Version':'2012-10-17','Statement':[{statements}]}}".Replace('\'', '"'));
}
