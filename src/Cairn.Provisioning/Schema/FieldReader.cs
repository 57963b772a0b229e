using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Schema;

/// <summary>Checks YAML values against their fields, and converts them to canonical JSON.</summary>
/// <param name="readFile">Reads a policy file that the declaration refers to.</param>
/// <param name="problems">Receives the errors. The result is incomplete if there are any.</param>
internal sealed class FieldReader(Func<string, string> readFile, List<string> problems)
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK"];

    /// <returns>Null if the value is declared to be absent, or is invalid.</returns>
    public JsonNode? Read(Field field, SourceNode node)
    {
        bool isNone = node.Items is [] || (node.IsPlain && (node.Text is "none" or "None" || node.Flag == false));
        try
        {
            return field.AcceptsNone && isNone ? null
                : field.IsList ? new JsonArray([.. (node.Items ?? [node]).Select(item => ReadOne(field, item))])
                : ReadOne(field, node);
        }
        catch (ProvisioningException failure)
        {
            problems.AddRange(failure.Problems);
            return null;
        }
    }

    private JsonNode? ReadOne(Field field, SourceNode node) => field.Kind switch
    {
        _ when node.IsNull => throw node.At.Error("The value is missing. Add it, or remove the field."),
        FieldKind.Group => ReadGroup(field, node),
        FieldKind.Choice => field.FindChoice(node.Flag is { } isOn ? (isOn ? "Enabled" : "Disabled") : ReadText(node))
            ?? throw Expected(node, $"one of {string.Join(", ", field.Choices)}"),
        FieldKind.Flag => node.Flag ?? throw Expected(node, "true or false"),
        FieldKind.Number => long.TryParse(node.Text, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw Expected(node, "a whole number, such as 30"),
        FieldKind.Size => SizeText.TryParse(ReadText(node).Replace(" ", "", StringComparison.Ordinal), out long bytes)
            ? SizeText.FromLimit(bytes)
            : throw Expected(node, "a whole number of bytes, KiB, MiB, GiB or TiB, such as 500GiB"),
        FieldKind.Time => ReadTime(node),
        FieldKind.Names => FieldValues.FromNames((node.Items ?? [node]).Select(ReadText)),
        FieldKind.Tags => (node.Fields ?? throw Expected(node, "a mapping, such as {team: web}")).Count == 0
            ? null
            : FieldValues.FromTags(node.Fields.Select(tag => (tag.Key, ReadText(tag.Value)))),
        FieldKind.Policy => PolicyJson.Read(node, readFile),
        FieldKind.Secret => ReadSecret(node),
        _ => ReadText(node),
    };

    private JsonObject ReadGroup(Field group, SourceNode node)
    {
        if (group.HasShorthand && node.Text is not null)
        {
            node = new SourceNode(node.At) { Fields = new() { [group.Children[0].Name] = node } };
        }

        CheckNames(group, node);
        JsonObject values = [];
        foreach (Field field in group.Children)
        {
            if ((node.Find(field.Name) ?? (field.Default is null ? null : new SourceNode(node.At) { Text = field.Default })) is { } value
                && !(value.Items is [] && field is { IsList: true, AcceptsNone: false }))
            {
                values[field.Name] = Read(field, value);
            }
            else if (field.IsRequired)
            {
                problems.Add(node.At.Error($"The field {field.Name} is required.").Message);
            }
        }

        return values;
    }

    private void CheckNames(Field group, SourceNode node)
    {
        string[] known = [.. group.Children.Select(field => field.Name)];
        string accepted = string.Join(", ", known);
        foreach ((string name, SourceNode value) in node.Fields ?? throw node.At.Error($"Expected a mapping with the fields {accepted}."))
        {
            if (!known.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                // In {secret:abc}, a missing space makes the secret a part of the name.
                Location at = value.IsNull ? node.At with { Line = value.At.Line } : value.At;
                problems.Add(at.Error($"Unknown field. The fields here are {accepted}.").Message);
            }
            else if (!ReferenceEquals(node.Find(name), value))
            {
                problems.Add(value.At.Error("This field appears twice, in different spellings. Remove one of them.").Message);
            }
        }
    }

    private static JsonObject ReadSecret(SourceNode node) => node switch
    {
        { Text: ['$', '{' or '(', ..] } or { Text: ['$', ..], IsPlain: true } =>
            throw node.At.Error("Variables are not expanded in this file. Write {env: NAME} instead."),
        { Text: { } text } => new() { ["value"] = text },
        { Fields.Count: 1 } when node.Find("env") is { Text.Length: > 0 } name => new() { ["env"] = name.Text },
        { Fields.Count: 1 } when node.Find("file") is { Text.Length: > 0 } path => new() { ["file"] = path.Text },
        _ => throw node.At.Error("Expected {env: NAME}, {file: PATH}, or the secret in quotes."),
    };

    private static string? ReadTime(SourceNode node) =>
        DateTimeOffset.TryParseExact(node.Text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? FieldValues.FromTime(time)
            : throw Expected(node, "a date such as 2030-12-31, or a time such as 2030-12-31T18:00:00Z");

    private static string ReadText(SourceNode node) => node is { Text: { } text, IsNull: false } ? text : throw Expected(node, "text");

    private static ProvisioningException Expected(SourceNode node, string expected) => node.At.Error($"Expected {expected}.");
}
