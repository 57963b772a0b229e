using System.Text.Json.Nodes;
using Cairn.Provisioning.Schema;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Declarations;

/// <summary>The buckets, users, groups, policies, keys and seed folders that a store should have.</summary>
/// <remarks>See: docs/use/provisioning.md describes the file.</remarks>
public sealed class Declaration
{
    internal Declaration(IEnumerable<DeclaredItem> items, IReadOnlyList<ItemKind> sections, DeclarationSources sources)
    {
        Items = [.. items.OrderBy(item => item.Kind == ItemKind.Seed)];
        Sections = sections;
        Sources = sources;
    }

    /// <summary>Identifies each item, such as "bucket photos".</summary>
    public IEnumerable<string> ItemIds => Items.Select(item => item.Id);

    /// <summary>Whether the file has any section. An empty file is often the output of a command that failed.</summary>
    public bool HasSections => Sections.Count > 0;

    /// <summary>The items, in an order in which they can be created.</summary>
    internal IReadOnlyList<DeclaredItem> Items { get; }

    /// <summary>The sections that the file has. Pruning affects only these.</summary>
    internal IReadOnlyList<ItemKind> Sections { get; }

    internal DeclarationSources Sources { get; }

    /// <summary>Reads YAML or JSON.</summary>
    /// <param name="text">The content of the file.</param>
    /// <param name="name">The name of the file in messages.</param>
    /// <param name="sources">Resolves variables, files and folders.</param>
    /// <exception cref="ProvisioningException">The text has errors.</exception>
    public static Declaration Parse(string text, string name, DeclarationSources sources) =>
        DeclarationReader.Read(YamlReader.Read(text, name), sources);

    /// <summary>Adds buckets from a list such as "logs,site:download". A bucket that is already declared stays as it is.</summary>
    /// <param name="list">The entries, separated by commas, semicolons or white space, as in Bitnami's MINIO_DEFAULT_BUCKETS.</param>
    /// <param name="name">The name of the list in messages.</param>
    /// <exception cref="ProvisioningException">A name or an access level is invalid.</exception>
    public Declaration WithBuckets(string list, string name)
    {
        SourceNode section = new(new Location(name)) { Fields = [] };
        foreach (string entry in list.Split([',', ';', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = entry.Split(':', 2);
            SourceNode bucket = new(new Location(name, Path: entry)) { Fields = [] };
            if (parts is [_, { Length: > 0 } level])
            {
                bucket.Fields["anonymous"] = new SourceNode(bucket.At) { Text = level };
            }

            section.Fields.TryAdd(parts[0], bucket);
        }

        Declaration added = DeclarationReader.Read(section with { Fields = new() { [ItemKind.Bucket.Section] = section } }, Sources);
        return new Declaration(Items.UnionBy(added.Items, item => item.Id), Sections, Sources);
    }

    /// <summary>Resolves the value of a secret field.</summary>
    internal string ReadSecret(JsonNode reference, Location at)
    {
        if ((string?)reference["env"] is { } variable)
        {
            // An environment file that was saved on Windows leaves a carriage return at the end of each value.
            return Sources.FindVariable(variable)?.TrimEnd('\r', '\n') is { Length: > 0 } value
                ? value
                : throw at.Error($"The variable {variable} is empty or not set. Set it to the secret key.");
        }

        try
        {
            return (string?)reference["value"] ?? Sources.ReadFile((string)reference["file"]!).TrimEnd('\r', '\n');
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw at.Error($"The secret cannot be read. {failure.Message}");
        }
    }
}
