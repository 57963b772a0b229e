namespace Cairn.Provisioning.Yaml;

/// <summary>A YAML value and its location. Exactly one of Text, Items and Fields is set.</summary>
internal sealed record SourceNode(Location At)
{
    public string? Text { get; init; }

    /// <summary>Whether the text was written without quotes, so that it can be a number, a boolean or a keyword.</summary>
    public bool IsPlain { get; init; }

    public IReadOnlyList<SourceNode>? Items { get; init; }

    public OrderedDictionary<string, SourceNode>? Fields { get; init; }

    public bool IsNull => IsPlain && Text is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>The boolean that the text spells in YAML 1.1 or 1.2, or null if it is none.</summary>
    public bool? Flag => Text?.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" => true,
        "FALSE" or "NO" or "OFF" => false,
        _ => null,
    };

    /// <summary>Finds a field, ignoring the case of its name.</summary>
    public SourceNode? Find(string name) =>
        Fields?.FirstOrDefault(field => field.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Omits the text, which may be a secret.</summary>
    public override string ToString() => At.Path;
}
