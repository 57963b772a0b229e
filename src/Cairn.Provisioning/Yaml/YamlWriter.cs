using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cairn.Provisioning.Yaml;

/// <summary>Writes values as YAML that reads back unchanged.</summary>
internal static partial class YamlWriter
{
    public static string Write(JsonObject root)
    {
        using StringWriter text = new();
        Emitter emitter = new(text, EmitterSettings.Default.WithIndentedSequences().WithNewLine("\n"));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, root);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static void Emit(Emitter emitter, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject fields:
                emitter.Emit(new MappingStart());
                foreach ((string name, JsonNode? value) in fields)
                {
                    emitter.Emit(ToScalar(name));
                    Emit(emitter, value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray items:
                emitter.Emit(new SequenceStart(default, default, isImplicit: true, SequenceStyle.Block));
                foreach (JsonNode? item in items)
                {
                    Emit(emitter, item);
                }

                emitter.Emit(new SequenceEnd());
                break;
            default:
                bool isText = node?.GetValueKind() == JsonValueKind.String;
                emitter.Emit(isText ? ToScalar((string)node!) : new Scalar(node?.ToJsonString() ?? "null"));
                break;
        }
    }

    private static Scalar ToScalar(string text) =>
        new(default, default, text, NeedsNoQuotes().IsMatch(text) ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted, true, true);

    [GeneratedRegex(@"^(?!(true|false|yes|no|on|off|null|none|y|n)\z)([a-z][a-z0-9_./:*@-]*|[0-9]+[KMGT]iB)\z", RegexOptions.IgnoreCase)]
    private static partial Regex NeedsNoQuotes();
}
