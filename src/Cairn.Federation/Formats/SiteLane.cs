namespace Cairn.Federation.Formats;

/// <summary>The connections to another site. Each kind of traffic has its own, so that none queues behind another.</summary>
internal enum SiteLane
{
    /// <summary>The data of small objects in the transfer queue.</summary>
    Short,

    /// <summary>The data of large objects in the transfer queue.</summary>
    Long,

    /// <summary>Data for which a client waits.</summary>
    Clients,

    /// <summary>Batches of states.</summary>
    States,

    /// <summary>Heartbeats, votes and all other small calls. The lanes before it are bulk lanes of the link.</summary>
    Calls,
}
