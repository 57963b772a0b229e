using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cairn.Provisioning.Yaml;

/// <summary>Builds a tree from the events of the YAML parser, and resolves aliases and merge keys.</summary>
/// <remarks>
/// Purpose: the library's own tree cannot name the field of a syntax error, and limits neither nesting nor the expansion of aliases.
/// Failure: messages never quote a value, because it may be a secret.
/// </remarks>
internal sealed class YamlReader
{
    /// <summary>This is three times the depth of the deepest field.</summary>
    private const int MaxDepth = 32;

    /// <summary>Limits the values after the expansion of aliases to about 200 MB of memory.</summary>
    private const int MaxValues = 1_000_000;

    private readonly Parser _parser;
    private readonly Dictionary<AnchorName, SourceNode> _anchors = [];
    private Location _last;
    private int _values;

    private YamlReader(string text, string source)
    {
        _parser = new Parser(new StringReader(text));
        _last = new Location(source, 1);
    }

    /// <exception cref="ProvisioningException">The text is not one valid YAML document.</exception>
    public static SourceNode Read(string text, string source)
    {
        YamlReader reader = new(text, source);
        try
        {
            return reader.ReadDocument();
        }
        catch (Exception failure) when (failure is YamlException or InvalidOperationException or ArgumentException)
        {
            long line = Math.Max((failure as YamlException)?.Start.Line ?? 0, reader._last.Line);

            // These characters look like spaces, and the parser notices them up to one line early or late.
            foreach ((int index, string content) in text.Split('\n').Index().Where(near => Math.Abs(near.Index + 1 - line) <= 1))
            {
                if (content.TrimStart(' ').StartsWith('\t') || content.Contains('\u00A0', StringComparison.Ordinal))
                {
                    throw (reader._last with { Line = index + 1 }).Error("Replace the tabs or non-breaking spaces with ordinary spaces.");
                }
            }

            throw (reader._last with { Line = line }).Error(
                "The YAML is not valid at or after this place. Check the indentation, quotes and brackets. "
                + "Put single quotes around a value that contains * or a backslash.");
        }
    }

    private SourceNode ReadDocument()
    {
        Location start = _last;
        SourceNode? root = null;
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out var document))
        {
            SourceNode node = ReadNode(start with { Line = document.Start.Line }, 0);
            _parser.Consume<DocumentEnd>();
            if (!node.IsNull)
            {
                root = root is null ? node : throw node.At.Error("A second YAML document begins here. Merge it with the first one.");
            }
        }

        return root ?? new SourceNode(start) { Fields = [] };
    }

    private SourceNode ReadNode(Location at, int depth)
    {
        Count(at, depth);
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.TryGetValue(alias.Value, out SourceNode? anchored)
                ? Copy(anchored, at, depth)
                : throw at.Error("The alias has no anchor before it. If this is text that begins with *, put it in quotes.");
        }

        NodeEvent start = _parser.Consume<NodeEvent>();
        if (!start.Tag.IsEmpty)
        {
            throw at.Error("YAML tags are not supported. If this is text that begins with !, put it in quotes.");
        }

        SourceNode node = start switch
        {
            Scalar scalar => new(at) { Text = scalar.Value, IsPlain = scalar.Style == ScalarStyle.Plain },
            SequenceStart => new(at) { Items = ReadItems(at, depth) },
            _ => new(at) { Fields = ReadFields(at, depth) },
        };
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = node;
        }

        return node;
    }

    private List<SourceNode> ReadItems(Location at, int depth)
    {
        List<SourceNode> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadNode(new Location(at.Source, _parser.Current!.Start.Line, $"{at.Path}[{items.Count}]"), depth + 1));
        }

        return items;
    }

    private OrderedDictionary<string, SourceNode> ReadFields(Location at, int depth)
    {
        OrderedDictionary<string, SourceNode> fields = [];
        List<SourceNode> merged = [];
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            // Consuming the key already parses its value, and an error in that value should name this field.
            Scalar key = _parser.Current as Scalar ?? throw _last.Error("A field name must follow here.");
            Location field = _last = at.Child(key.Value, key.Start.Line);
            _parser.MoveNext();
            SourceNode value = ReadNode(field, depth + 1);
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
            {
                merged.AddRange(value.Items ?? [value]);
            }
            else if (!fields.TryAdd(key.Value, value))
            {
                throw field.Error($"This name is already used on line {fields[key.Value].At.Line}. Remove one of the two.");
            }
        }

        foreach (SourceNode defaults in merged)
        {
            foreach ((string name, SourceNode value) in defaults.Fields ?? throw defaults.At.Error("Only a mapping can be merged."))
            {
                fields.TryAdd(name, value);
            }
        }

        return fields;
    }

    private SourceNode Copy(SourceNode node, Location at, int depth)
    {
        CountAll(node, depth);
        return node with { At = at };

        void CountAll(SourceNode value, int level)
        {
            Count(at, level);
            foreach (SourceNode child in value.Items ?? value.Fields?.Values ?? Enumerable.Empty<SourceNode>())
            {
                CountAll(child, level + 1);
            }
        }
    }

    private void Count(Location at, int depth)
    {
        _last = at;
        if (depth > MaxDepth || ++_values > MaxValues)
        {
            throw at.Error($"The file has more than {MaxDepth} levels or {MaxValues:N0} values. Simplify it, or split it.");
        }
    }
}
