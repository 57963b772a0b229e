namespace Cairn.Cluster.Topology;

/// <summary>The rule for the zone that a node is started with. It admits every value of a Kubernetes label.</summary>
public static class ZoneName
{
    public const string Accepted = "1 to 63 ASCII letters, digits, dots, dashes and underscores";

    private const int MaxLength = 63;

    public static bool IsValid(string text) =>
        text is { Length: > 0 and <= MaxLength } && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
}
