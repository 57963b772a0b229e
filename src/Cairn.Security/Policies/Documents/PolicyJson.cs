using System.Text.Json;
using System.Text.Unicode;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads the JSON of a policy, without regard to what it means.</summary>
public static class PolicyJson
{
    /// <summary>A condition's list of values is the deepest place: document, statements, statement, Condition, operator, list.</summary>
    private const int MaxDepth = 8;

    /// <summary>The JSON document; null when it is none, with what is wrong.</summary>
    public static JsonDocument? Parse(ReadOnlyMemory<byte> json, out string? problem)
    {
        problem = null;
        if (!Utf8.IsValid(json.Span))
        {
            problem = "The policy is not valid UTF-8 text.";
            return null;
        }

        try
        {
            if (!JsonTexts.AreValid(json.Span, MaxDepth))
            {
                problem = "The policy contains half of a surrogate pair (\\uD800 to \\uDFFF); write the character itself.";
                return null;
            }

            return JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = MaxDepth });
        }
        catch (JsonException failure)
        {
            problem = $"The policy is not valid JSON at line {failure.LineNumber + 1}, "
                + $"byte {failure.BytePositionInLine + 1} of the line.";
            return null;
        }
    }
}
