using Cairn.Operator.Stores.Planning;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Translates a node's StatefulSet and pod into the planner's terms.</summary>
internal static class PodReading
{
    // This is enough for the last error in a container's log, and leaves space for the rest of a condition's message.
    private const int MaxLogLength = 400;

    /// <param name="index">The node.</param>
    /// <param name="set">Its StatefulSet, if any.</param>
    /// <param name="pod">Its pod, if any.</param>
    /// <param name="readyBy">A pod is available if it has been ready since this time.</param>
    public static ObservedNode Read(int index, V1StatefulSet? set, V1Pod? pod, DateTimeOffset readyBy)
    {
        V1PodCondition? ready = pod?.Status?.Conditions?.FirstOrDefault(condition => condition is { Type: "Ready", Status: "True" });
        (PodHealth health, string problem) = pod switch
        {
            null => (PodHealth.Missing, "it has no pod; see the events of its StatefulSet"),
            { Metadata.DeletionTimestamp: not null } => (PodHealth.Terminating, "its pod is terminating"),
            _ when ready is null => (PodHealth.NotReady, Explain(pod.Status).TrimEnd('.', ' ', '\n')),
            _ when ready.LastTransitionTime?.ToUniversalTime() > readyBy.UtcDateTime =>
                (PodHealth.Ready, "its pod has been ready for less than spec.minReadySeconds"),
            _ => (PodHealth.Available, "its pod is ready"),
        };
        return new(index)
        {
            Template = set is null ? null : NodeManifest.ReadTemplate(set.Spec.Template.Metadata),
            IsTemplateObserved = set?.Status?.ObservedGeneration >= set?.Metadata.Generation,
            Pod = pod is null ? null : ReadTemplate(set, pod),
            Health = health,
            Problem = problem,
        };
    }

    private static NodeTemplate ReadTemplate(V1StatefulSet? set, V1Pod pod)
    {
        NodeTemplate template = NodeManifest.ReadTemplate(pod.Metadata);
        bool hasDrifted = set is not null && NodeDrift.Affects(set, pod);
        return hasDrifted ? template with { Revision = NodeManifest.UnknownRevision } : template;
    }

    private static string Explain(V1PodStatus? status)
    {
        V1ContainerStatus? container = status?.ContainerStatuses?.FirstOrDefault(candidate => candidate.Name == "cairn");
        if ((container?.State?.Terminated ?? container?.LastState?.Terminated) is { } exit)
        {
            string log = string.Concat((exit.Message ?? "").EnumerateRunes().TakeLast(MaxLogLength));
            return $"its container exited with code {exit.ExitCode} ({exit.Reason}). {log}";
        }

        if (container?.State?.Waiting is { } waiting)
        {
            return $"its container is waiting ({waiting.Reason}). {waiting.Message}";
        }

        return status?.Conditions?.FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" }) is { } pending
            ? $"its pod cannot be scheduled. {pending.Message}"
            : "its pod is not ready; see its log";
    }
}
