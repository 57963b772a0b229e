using Cairn.Operator.Resources;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>The names and labels of a Store's objects. Volumes and layouts outlive the operator, so these can never change.</summary>
internal sealed record StoreNames(string Namespace, string Store)
{
    public const string Label = $"{ResourceKind.Group}/store";
    public const int Port = 9000;

    /// <summary>The CRD has the same limit.</summary>
    public const int MaxNodes = 64;

    public string NodesService => $"{Store}-nodes";

    public string RootSecret => $"{Store}-root";

    public string ZonesSecret => $"{Store}-zones";

    public string Selector => $"{Label}={Store}";

    public Dictionary<string, string> Labels => new() { [Label] = Store };

    public string StatefulSet(int node) => $"{Store}-{node}";

    public string Pod(int node) => $"{StatefulSet(node)}-0";

    /// <summary>Returns the name of a node in the layout.</summary>
    public string Node(int node) => $"{Pod(node)}.{NodesService}:{Port}";

    /// <summary>Returns the name that a StatefulSet gives to the claim for one of its volumes.</summary>
    public string Claim(int node, string volume) => $"{volume}-{Pod(node)}";

    public string Drives(int nodes, int drives) =>
        $"http://{Store}-{Range(0, nodes - 1)}-0.{NodesService}:{Port}/data{Range(1, drives)}";

    public bool IsLabeled(V1ObjectMeta metadata) => metadata.Labels?.Contains(new(Label, Store)) == true;

    private static string Range(int first, int last) => first == last ? $"{first}" : $"{{{first}...{last}}}";
}
