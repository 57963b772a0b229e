using System.Text.Json.Nodes;
using Cairn.Provisioning.Schema;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Declarations;

/// <summary>A policy, user, group, key, bucket or seed folder, as it should be.</summary>
/// <param name="Kind">The kind of item.</param>
/// <param name="Name">Its name. The name of a seed folder is BUCKET/PREFIX.</param>
/// <param name="Values">The canonical values. A field that is omitted is left unchanged, and a field that is null is removed.</param>
/// <param name="Source">The YAML that declares the item.</param>
internal sealed record DeclaredItem(ItemKind Kind, string Name, JsonObject Values, SourceNode Source)
{
    /// <summary>Identifies the item in messages and in the journal, such as "bucket photos".</summary>
    public string Id => $"{Kind.Name} {Name}";

    /// <summary>Returns the location of a field, or that of the item if the field is omitted.</summary>
    public Location At(string field) => (Source.Find(field) ?? Source).At;

    /// <summary>Omits the values, which may contain a secret.</summary>
    public override string ToString() => Id;
}
