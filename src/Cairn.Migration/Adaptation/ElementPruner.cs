using System.Text;
using System.Xml.Linq;
using Cairn.Client.Settings;

namespace Cairn.Migration.Adaptation;

/// <summary>Removes elements from a document, and writes a note for each.</summary>
internal sealed class ElementPruner(List<string> notes)
{
    /// <summary>Whether a descendant's name is missing from a list of names that are separated by spaces.</summary>
    public static bool HasOthers(XElement parent, string names) => FindOthers(parent, names).Any();

    /// <summary>Whether AWS reserves the tag, or it has characters that S3 does not allow.</summary>
    public static bool IsForeignTag(XElement tag)
    {
        string key = tag.FindText("Key") ?? "";
        return key.Length == 0
            || key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)
            || !(key + tag.FindText("Value")).EnumerateRunes().All(IsAllowedInTag);
    }

    public void Note(string sentence) => notes.Add(sentence);

    /// <summary>Removes the descendants whose names are missing from a list that is separated by spaces.</summary>
    public void KeepOnly(XElement parent, string names) => Drop(FindOthers(parent, names));

    public void Drop(IEnumerable<XElement> elements)
    {
        HashSet<XElement> all = [.. elements];
        foreach (XElement element in all.Where(element => !element.Ancestors().Any(all.Contains)).ToArray())
        {
            string rule = FindId(element.Ancestors()) is { } id ? $" of the rule {id}" : "";
            string value = element.HasElements
                ? FindId([element]) ?? element.FindText("Key") ?? element.FindText("Queue") ?? ""
                : element.Value.Trim();
            string name = $"{element.Name.LocalName} {value}".TrimEnd();
            notes.Add($"The element {name}{rule} was dropped, because the target does not support it.");
            element.Remove();
        }
    }

    private static IEnumerable<XElement> FindOthers(XElement parent, string names) =>
        parent.Descendants().Except(parent.Named(names.Split(' ')));

    private static string? FindId(IEnumerable<XElement> rules) => rules.Elements()
        .FirstOrDefault(element => element.Name.LocalName is "ID" or "Id" && element.Value.Length > 0)?.Value;

    private static bool IsAllowedInTag(Rune rune) => Rune.IsLetter(rune) || Rune.IsNumber(rune)
        || Rune.IsSeparator(rune) || "+-=._:/@".Contains(rune.ToString(), StringComparison.Ordinal);
}
