using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.Settings;
using Cairn.Provisioning.Schema;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Declarations;

/// <summary>Declares one bucket whose settings are a part of another document, such as a Kubernetes resource.</summary>
public sealed class BucketDeclaration
{
    /// <param name="name">The name of the bucket.</param>
    /// <param name="settings">The fields that a bucket has in a file.</param>
    /// <param name="path">The place of the settings in their document, for messages.</param>
    /// <param name="sources">Resolves variables, files and folders.</param>
    /// <exception cref="ProvisioningException">The name or the settings have errors.</exception>
    public BucketDeclaration(string name, JsonObject settings, string path, DeclarationSources sources)
    {
        Location at = new($"Bucket {name}", Path: path);
        SourceNode section = new(at) { Fields = new() { [name] = Convert(settings, at) } };
        Declaration = DeclarationReader.Read(new SourceNode(at) { Fields = new() { [ItemKind.Bucket.Section] = section } }, sources);
    }

    public Declaration Declaration { get; }

    /// <summary>The settings in one spelling, with all shorthands expanded. Changing them changes the declaration.</summary>
    public JsonObject Settings => Declaration.Items[0].Values;

    /// <summary>Returns the bucket setting that a field declares, or null if it declares something else.</summary>
    public static BucketSettingKind? FindSetting(string field) =>
        BucketSettings.All.FirstOrDefault(setting => setting.Name == field) is { } found
            ? BucketSettingTable.Find(found.Resource)
            : null;

    private static SourceNode Convert(JsonNode? node, Location at) => node switch
    {
        null => new(at) { Text = "", IsPlain = true },
        JsonObject fields => new(at)
        {
            Fields = new(fields.Select(field => KeyValuePair.Create(field.Key, Convert(field.Value, at.Child(field.Key, 0))))),
        },
        JsonArray items => new(at) { Items = [.. items.Select((item, index) => Convert(item, at with { Path = $"{at.Path}[{index}]" }))] },

        // JSON has no way to write the keyword none without quotes.
        _ => new(at) { Text = node.ToString(), IsPlain = node.GetValueKind() != JsonValueKind.String || node.ToString() == "none" },
    };
}
