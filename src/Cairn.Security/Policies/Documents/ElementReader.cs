using System.Text.Json;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads the shapes that elements of a policy have in JSON.</summary>
internal static class ElementReader
{
    /// <summary>The members of an object. A name that is not known, or comes twice, is refused.</summary>
    /// <param name="json">What should be an object.</param>
    /// <param name="where">Begins the sentence of a refusal.</param>
    /// <param name="known">The names that it may have; null: any.</param>
    /// <param name="problems">Takes what is wrong.</param>
    public static Dictionary<string, JsonElement>? ReadObject(
        JsonElement json, string where, string[]? known, PolicyProblems problems)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            problems.Add($"{where} is not a JSON object; write {{ ... }}.");
            return null;
        }

        var members = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (JsonProperty member in json.EnumerateObject())
        {
            if (known is not null && !known.Contains(member.Name, StringComparer.Ordinal))
            {
                problems.Add($"{where} has the element {member.Name}, which does not exist"
                    + Spelling.Suggest(member.Name, known));
            }

            if (!members.TryAdd(member.Name, member.Value))
            {
                problems.Add($"{where} has {member.Name} twice; merge the two into one.");
            }
        }

        return members;
    }

    /// <summary>A member that is a string; null when it is absent.</summary>
    public static string? ReadText(Dictionary<string, JsonElement> members, string name, PolicyProblems problems)
    {
        if (!members.TryGetValue(name, out JsonElement json))
        {
            return null;
        }

        if (json.ValueKind != JsonValueKind.String)
        {
            problems.Add($"{name} is not a string.");
            return null;
        }

        return json.GetString();
    }

    /// <summary>A string or a list of them; where asked for, numbers and truth values count as strings.</summary>
    public static List<string> ReadTexts(JsonElement json, string where, bool takesValues, PolicyProblems problems)
    {
        var texts = new List<string>();
        foreach (JsonElement item in json.ValueKind == JsonValueKind.Array ? json.EnumerateArray().ToArray() : [json])
        {
            switch (item.ValueKind)
            {
                case JsonValueKind.String:
                    texts.Add(item.GetString()!);
                    break;
                case JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False when takesValues:
                    texts.Add(item.GetRawText());
                    break;
                default:
                    problems.Add($"{where} is neither a string nor a list of strings.");
                    break;
            }
        }

        if (texts.Count == 0)
        {
            problems.Add($"{where} is an empty list; add at least one value or omit it.");
        }

        return texts;
    }
}
