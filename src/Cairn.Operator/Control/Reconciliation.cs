using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Operator.Resources;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Cairn.Operator.Control;

/// <summary>One pass over one resource. It collects the new status and records events.</summary>
internal sealed class Reconciliation(Resource resource, ResourceClient resources, Action<ResourceKey> dependOn, ILogger logger)
{
    private const string Finalizer = $"{ResourceKind.Group}/cleanup";

    // The limit of Kubernetes for the text of an event.
    private const int MaxMessageLength = 1024;

    private readonly List<Condition> _conditions = [.. resource.Conditions];
    private JsonObject _status = resource.ReadStatus<JsonObject>();

    /// <summary>How long a change that no watch reports, such as one in the store or in a Secret, can go unnoticed.</summary>
    public static TimeSpan Resync { get; } = TimeSpan.FromMinutes(1);

    /// <summary>The time after which a pass is canceled.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromMinutes(1);

    /// <summary>The resource as it was last read or saved.</summary>
    public Resource Resource { get; private set; } = resource;

    public ResourceClient Resources => resources;

    public IKubernetes Kubernetes => resources.Kubernetes;

    public bool HasFinalizer => Resource.Finalizers.Contains(Finalizer);

    /// <summary>Reads another resource. A change of its spec or readiness starts a new pass over this one.</summary>
    public Task<Resource?> FindAsync(ResourceKey key, CancellationToken cancellationToken)
    {
        dependOn(key);
        return resources.FindAsync(key, cancellationToken);
    }

    /// <summary>
    /// Makes the resource the owner of an object that has none, or whose owner was an earlier resource of this name.
    /// The caller must have recognized the object as the operator's, and writes it afterwards.
    /// </summary>
    public async Task<bool> TryAdoptAsync(V1ObjectMeta other, CancellationToken cancellationToken)
    {
        V1OwnerReference own = Resource.OwnerReference;
        IList<V1OwnerReference> owners = other.OwnerReferences ?? [];
        if (owners.Any(owner => owner.ApiVersion != own.ApiVersion || owner.Kind != own.Kind || owner.Name != own.Name))
        {
            return false;
        }

        // A deletion with --cascade=orphan may have released the object since this pass began. If the pass took it
        // back, Kubernetes would delete it after all.
        Resource? current = await resources.FindAsync(Resource.Key, cancellationToken);
        if (current is not { IsDeleted: false } || current.Uid != own.Uid)
        {
            return false;
        }

        other.OwnerReferences = [own];
        return true;
    }

    /// <summary>Replaces all fields of the status except the conditions and the observed generation.</summary>
    public void SetStatus<T>(T status) => _status = JsonSerializer.SerializeToNode(status, Resource.JsonOptions)!.AsObject();

    public void SetCondition(string type, bool isTrue, string reason, string message)
    {
        string status = isTrue ? "True" : "False";
        string since = Resource.Conditions.FirstOrDefault(old => old.Type == type && old.Status == status)?.LastTransitionTime
            ?? DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        _conditions.RemoveAll(old => old.Type == type);
        _conditions.Add(new Condition(type, status, reason, Shorten(message), Resource.Generation, since));
    }

    /// <summary>Writes the status if it has changed, and records an event if the reason of the Ready condition has.</summary>
    public async Task SaveStatusAsync(CancellationToken cancellationToken)
    {
        _status["observedGeneration"] = Resource.Generation;
        _status["conditions"] = JsonSerializer.SerializeToNode(
            _conditions.OrderBy(condition => condition.Type, StringComparer.Ordinal), Resource.JsonOptions);
        if ((Resource.IsDeleted && !HasFinalizer) || JsonNode.DeepEquals(_status, Resource.ReadStatus<JsonObject>()))
        {
            return;
        }

        Condition? before = Resource.Conditions.FirstOrDefault(condition => condition.Type == Condition.Ready);
        Resource = await resources.PutStatusAsync(Resource, _status, cancellationToken);
        if (_conditions.Find(condition => condition.Type == Condition.Ready) is { } ready && ready.Reason != before?.Reason)
        {
            await RecordEventAsync(ready.Reason, ready.Message, isWarning: !Resource.IsReady, cancellationToken);
        }
    }

    public async Task EnsureFinalizerAsync(CancellationToken cancellationToken)
    {
        if (!HasFinalizer)
        {
            Resource = await resources.PutFinalizersAsync(Resource, [.. Resource.Finalizers, Finalizer], cancellationToken);
        }
    }

    public async Task RemoveFinalizerAsync(CancellationToken cancellationToken)
    {
        if (HasFinalizer)
        {
            Resource = await resources.PutFinalizersAsync(Resource, [.. Resource.Finalizers.Except([Finalizer])], cancellationToken);
        }
    }

    /// <summary>Writes to the log and to the events of the resource.</summary>
    public async Task RecordEventAsync(string reason, string message, bool isWarning, CancellationToken cancellationToken)
    {
        ResourceKey key = Resource.Key;
        message = Shorten(message);
        Log.Recorded(logger, isWarning ? LogLevel.Warning : LogLevel.Information, key, reason, message);
        Corev1Event entry = new()
        {
            Metadata = new V1ObjectMeta { Name = $"cairn.{Guid.CreateVersion7():N}" },
            InvolvedObject = new V1ObjectReference
            {
                ApiVersion = ResourceKind.ApiVersion,
                Kind = key.Kind.Name,
                NamespaceProperty = key.Namespace,
                Name = key.Name,
                Uid = Resource.Uid,
            },
            Type = isWarning ? "Warning" : "Normal",
            Reason = reason,
            Message = message,
            Source = new V1EventSource { Component = "cairn-operator" },
            FirstTimestamp = DateTime.UtcNow,
            LastTimestamp = DateTime.UtcNow,
            Count = 1,
        };
        try
        {
            await Kubernetes.CoreV1.CreateNamespacedEventAsync(entry, key.Namespace, cancellationToken: cancellationToken);
        }
        catch (HttpOperationException)
        {
            // A namespace that is being deleted accepts no events. That must not stop the cleanup, and the log has the text.
        }
    }

    private static string Shorten(string message) => string.Concat(message.ReplaceLineEndings(" ").EnumerateRunes().Take(MaxMessageLength));
}
