using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cairn.Server.Options;

/// <summary>Flattens a YAML file into paths and values. The path of a list item ends in its index, as in server.api_keys.0.</summary>
internal static class YamlFile
{
    /// <summary>No setting is nested this deeply. The limit stops the recursion for an alias that contains itself.</summary>
    private const int MaxDepth = 8;

    /// <exception cref="InvalidDataException">The file is not valid YAML. The message omits its text, which may be secret.</exception>
    public static Dictionary<string, string> Read(string path)
    {
        Dictionary<string, string> values = new(StringComparer.Ordinal);
        YamlStream stream = [];
        try
        {
            using StreamReader text = new(path);
            stream.Load(new MergingParser(new Parser(text)));
        }
        catch (YamlException failure)
        {
            throw new InvalidDataException(
                $"it is not valid YAML near line {failure.Start.Line} (look for a tab, a duplicate key, or an unclosed quote)");
        }
        catch (Exception failure) when (failure is InvalidOperationException or ArgumentException)
        {
            throw new InvalidDataException("it is not valid YAML (look for a tab, an unclosed bracket, or a duplicate key)");
        }

        foreach (YamlDocument document in stream.Documents.Where(document => document.RootNode is not YamlScalarNode { Value: "" }))
        {
            Add(values, "", document.RootNode as YamlMappingNode ?? throw new InvalidDataException("it has no sections"), 0);
        }

        return values;
    }

    private static void Add(Dictionary<string, string> values, string path, YamlNode node, int depth)
    {
        (string Name, YamlNode Node)[] children = node switch
        {
            YamlMappingNode mapping => [.. mapping.Children.Select(child => (child.Key.ToString(), child.Value))],
            YamlSequenceNode list => [.. list.Children.Select((child, index) => ($"{index}", child))],
            _ => [],
        };
        if (children.Length == 0 || depth == MaxDepth)
        {
            bool isNull = node is YamlScalarNode { Style: ScalarStyle.Plain, Value: "~" or "null" };
            values[path] = isNull ? "" : (node as YamlScalarNode)?.Value ?? "";
            return;
        }

        foreach ((string name, YamlNode child) in children)
        {
            Add(values, path.Length == 0 ? name : $"{path}.{name}", child, depth + 1);
        }
    }
}
