namespace Cairn.Provisioning.Schema;

/// <summary>Describes one field of a declaration, and its place in S3's XML if it belongs to a bucket setting.</summary>
/// <remarks>
/// Purpose: the file and the store's documents are both converted to the same canonical JSON by these descriptions. Comparing, showing
/// a difference and exporting therefore need no code for individual settings.
/// </remarks>
internal sealed record Field(string Name, FieldKind Kind)
{
    /// <summary>The path of the element below its parent's element. In a list, the last element of the path is repeated.</summary>
    public string Xml { get; init; } = char.ToUpperInvariant(Name[0]) + Name[1..];

    public IReadOnlyList<Field> Children { get; init; } = [];

    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether the value is a list. A single item can be written without the list.</summary>
    public bool IsList { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>Whether "none" or an empty list declares that the value is absent.</summary>
    public bool AcceptsNone { get; init; }

    /// <summary>Whether a single value can be written instead of the group. It is then the value of the first child.</summary>
    public bool HasShorthand { get; init; }

    /// <summary>The text that applies if the field is omitted.</summary>
    public string? Default { get; init; }

    public static Field Text(string name) => new(name, FieldKind.Text);

    public static Field Flag(string name) => new(name, FieldKind.Flag);

    public static Field Number(string name) => new(name, FieldKind.Number);

    public static Field Choice(string name, params string[] choices) => new(name, FieldKind.Choice) { Choices = choices };

    public static Field Group(string name, params Field[] children) => new(name, FieldKind.Group) { Children = children };

    public Field At(string xml) => this with { Xml = xml };

    public Field ListOf(string xml) => this with { Xml = xml, IsList = true };

    public Field Required() => this with { IsRequired = true };

    public Field OrNone() => this with { AcceptsNone = true };

    public Field WithShorthand() => this with { HasShorthand = true };

    public string? FindChoice(string text) => Choices.FirstOrDefault(choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase));
}
