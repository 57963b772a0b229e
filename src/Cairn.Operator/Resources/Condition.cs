namespace Cairn.Operator.Resources;

/// <summary>An entry of status.conditions, in the standard form of Kubernetes.</summary>
internal sealed record Condition(
    string Type, string Status, string Reason, string Message, long ObservedGeneration, string LastTransitionTime)
{
    public const string Ready = "Ready";
}
