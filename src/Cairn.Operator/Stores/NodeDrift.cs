using k8s.Models;
using static Cairn.Operator.Resources.ResourceKind;

namespace Cairn.Operator.Stores;

/// <summary>Detects the changes that others have made to a node's StatefulSet, and the pods that have them.</summary>
/// <remarks>
/// Purpose: defaults and admission webhooks change what the operator writes, so comparing specs would find differences
/// forever. Instead, the operator writes its spec over every new generation, and records that generation. If the spec
/// was already the same, the API server keeps the generation, and the record stays valid.
/// </remarks>
internal static class NodeDrift
{
    private const string CheckedAnnotation = $"{Group}/checked-generation";
    private const string AcceptedAnnotation = $"{Group}/accepted-revision";

    public static bool IsChecked(V1StatefulSet set) => set.GetAnnotation(CheckedAnnotation) == Identify(set);

    /// <summary>Marks a StatefulSet that is about to be written.</summary>
    public static void MarkChecked(V1StatefulSet set)
    {
        // An older operator may have built another template from the same settings, which is no reason for a restart.
        if (set.GetAnnotation(CheckedAnnotation) is null && set.Status?.UpdateRevision is { } revision)
        {
            set.SetAnnotation(AcceptedAnnotation, revision);
        }

        set.SetAnnotation(CheckedAnnotation, Identify(set));
    }

    /// <summary>Whether a pod was created from another template than the one that the operator has checked.</summary>
    public static bool Affects(V1StatefulSet set, V1Pod pod) =>
        IsChecked(set)
        && set.Status?.ObservedGeneration == set.Generation()
        && pod.GetLabel("controller-revision-hash") is { } revision
        && revision != set.Status?.UpdateRevision
        && revision != set.GetAnnotation(AcceptedAnnotation);

    // A restored object has a new UID, and counts its generations from the start.
    private static string Identify(V1StatefulSet set) => $"{set.Uid()}/{set.Generation()}";
}
