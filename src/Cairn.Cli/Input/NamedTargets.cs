using System.Collections;
using System.Text.RegularExpressions;

namespace Cairn.Cli.Input;

/// <summary>Variables of MinIO and RustFS that carry the name of a target at their end.</summary>
/// <remarks>
/// Purpose: these stores send their audit log to any number of webhooks, so that nearly every environment written for them says
/// MINIO_AUDIT_WEBHOOK_ENDPOINT_ something. As long as there is one such name, it makes no difference. Several stay as they are,
/// and are refused like all that asks for more than there is.
/// </remarks>
public static partial class NamedTargets
{
    /// <summary>The environment without the name of its only target.</summary>
    public static Dictionary<string, string> Unname(IDictionary environment)
    {
        ArgumentNullException.ThrowIfNull(environment);
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry entry in environment)
        {
            variables.Add((string)entry.Key, (string?)entry.Value ?? "");
        }

        // Every command comes here, so the regular expressions are loaded only if a variable can match them.
        string[] endings = [.. variables.Keys
            .Where(name => name.Contains("_AUDIT_WEBHOOK_", StringComparison.Ordinal))
            .Select(FindEnding)
            .OfType<string>()
            .Distinct()];
        if (endings.Length != 1 || endings[0].Length == 0)
        {
            return variables;
        }

        string[] names =
        [
            .. variables.Keys.Where(name => Parameter().IsMatch(name) && name.EndsWith(endings[0], StringComparison.Ordinal)),
        ];
        foreach (string name in names)
        {
            if (variables.TryAdd(name[..^endings[0].Length], variables[name]))
            {
                variables.Remove(name);
            }
        }

        return variables;
    }

    private static string? FindEnding(string name) =>
        Endpoint().Match(name) is { Success: true } match ? match.Groups["target"].Value : null;

    [GeneratedRegex("^(MINIO|RUSTFS)_AUDIT_WEBHOOK_ENDPOINT(?<target>(_.+)?)$")]
    private static partial Regex Endpoint();

    [GeneratedRegex("^(MINIO|RUSTFS)_AUDIT_WEBHOOK_.+_")]
    private static partial Regex Parameter();
}
