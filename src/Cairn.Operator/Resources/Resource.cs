using System.Text.Json;
using System.Text.Json.Serialization;
using k8s.Models;

namespace Cairn.Operator.Resources;

/// <summary>A custom resource as the API server returned it.</summary>
/// <remarks>Purpose: only the metadata is parsed at first, so a resource with an unreadable spec can still get a condition.</remarks>
internal sealed class Resource(ResourceKind kind, JsonElement json)
{
    private readonly JsonElement _metadata = json.GetProperty("metadata");

    public static JsonSerializerOptions JsonOptions { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        Converters = { new JsonStringEnumConverter() },
    };

    public ResourceKey Key => new(kind, Namespace, Name);

    public string Namespace => _metadata.GetProperty("namespace").GetString()!;

    public string Name => _metadata.GetProperty("name").GetString()!;

    public string Uid => _metadata.GetProperty("uid").GetString()!;

    public string ResourceVersion => _metadata.GetProperty("resourceVersion").GetString()!;

    public long Generation => _metadata.GetProperty("generation").GetInt64();

    public bool IsDeleted => _metadata.TryGetProperty("deletionTimestamp", out _);

    public string[] Finalizers => _metadata.TryGetProperty("finalizers", out JsonElement list) ? list.Deserialize<string[]>()! : [];

    /// <summary>Makes Kubernetes delete another object together with this resource.</summary>
    public V1OwnerReference OwnerReference =>
        new() { ApiVersion = ResourceKind.ApiVersion, Kind = kind.Name, Name = Name, Uid = Uid, Controller = true };

    public IReadOnlyList<Condition> Conditions => ReadStatus<ConditionList>().Conditions ?? [];

    public bool IsReady => Conditions.Any(condition => condition is { Type: Condition.Ready, Status: "True" });

    public bool Owns(V1ObjectMeta other) => other.OwnerReferences?.Any(owner => owner.Uid == Uid) == true;

    /// <exception cref="ResourceException">A field does not fit the type.</exception>
    public T ReadSpec<T>() => Read<T>("spec");

    /// <summary>Reads the status. A missing status is read as an empty object.</summary>
    public T ReadStatus<T>() => Read<T>("status");

    private T Read<T>(string section)
    {
        try
        {
            string text = json.TryGetProperty(section, out JsonElement part) ? part.GetRawText() : "{}";
            return JsonSerializer.Deserialize<T>(text, JsonOptions)!;
        }
        catch (JsonException failure)
        {
            throw ResourceException.Invalid(
                section + failure.Path?.TrimStart('$'), "The value is incomplete, has the wrong type, or is nested too deeply.");
        }
    }

    private sealed record ConditionList(Condition[]? Conditions);
}
