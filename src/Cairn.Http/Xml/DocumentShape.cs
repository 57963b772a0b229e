using System.Collections.Frozen;
using Cairn.Http.Errors;

namespace Cairn.Http.Xml;

/// <summary>An element that a client may send, and what it may hold.</summary>
/// <remarks>
/// Purpose: operations read the elements that they know by name. Without this check a misspelt or foreign element would be
/// left out, and the request would succeed with less than it asked for.
/// Concurrency: immutable.
/// </remarks>
public sealed class DocumentShape
{
    private readonly FrozenDictionary<string, DocumentShape> _children;

    private DocumentShape(string name, params DocumentShape[] children)
    {
        Name = name;
        _children = children.ToFrozenDictionary(child => child.Name, StringComparer.Ordinal);
    }

    public string Name { get; }

    /// <summary>May stand more than once.</summary>
    public bool IsRepeated { get; private init; }

    /// <summary>Why the element is refused; null: an operation reads it.</summary>
    public string? Refusal { get; private init; }

    public IEnumerable<DocumentShape> Children => _children.Values;

    /// <summary>The error for the first element that the document must not hold.</summary>
    public S3Error? Check(XmlElement element)
    {
        for (int index = 0; index < element.Children.Count; index++)
        {
            XmlElement child = element.Children[index];
            if (!_children.TryGetValue(child.Name, out DocumentShape? shape))
            {
                return Malformed($"{Name} cannot contain the element {child.Name}.");
            }

            if (shape.Refusal is not null && !string.Equals(child.Text.Trim(), "false", StringComparison.OrdinalIgnoreCase))
            {
                return S3Error.NotImplemented.Because(shape.Refusal).With("Element", child.Name);
            }

            if (!shape.IsRepeated && IsSecond(element, index))
            {
                return Malformed($"{Name} can contain only one {child.Name} element.");
            }

            if (shape.Refusal is null && shape.Check(child) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>An element that holds text.</summary>
    public static DocumentShape Text(string name) => new(name);

    /// <summary>An element that holds others, each at most once unless it is repeated.</summary>
    public static DocumentShape Of(string name, params DocumentShape[] children) => new(name, children);

    /// <summary>An element that may stand any number of times.</summary>
    public static DocumentShape Repeated(string name, params DocumentShape[] children) =>
        new(name, children) { IsRepeated = true };

    /// <summary>An element that asks for something that is not built, unless it says "false".</summary>
    public static DocumentShape Refused(string name, string reason) => new(name) { Refusal = reason, IsRepeated = true };

    // Elements that stand once are few: to look back is cheaper than to remember.
    private static bool IsSecond(XmlElement element, int index)
    {
        for (int before = 0; before < index; before++)
        {
            if (element.Children[before].Name == element.Children[index].Name)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The error for a document whose elements are not those that the operation takes.</summary>
    public static S3Error Malformed(string reason) =>
        S3Error.MalformedXml.Because($"{S3Error.MalformedXml.Message}. {reason}");
}
