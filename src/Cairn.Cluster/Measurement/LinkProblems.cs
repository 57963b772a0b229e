namespace Cairn.Cluster.Measurement;

/// <summary>The reasons why a node or a link was not measured. They are part of the wire protocol and the admin API.</summary>
public static class LinkProblems
{
    /// <summary>The node did not respond, or a lane of the link is down.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>The node runs a release that cannot measure links.</summary>
    public const string Older = "older";

    /// <summary>The node takes part in another measurement.</summary>
    public const string Busy = "busy";
}
