namespace Cairn.Client.Admin.Sites;

/// <summary>One site.</summary>
/// <param name="NodeId">Its name.</param>
/// <param name="Id">Drawn when its store became a site; 16 hexadecimal digits.</param>
/// <param name="Address">Where other sites reach it; several have commas between them.</param>
/// <param name="State">starting, joining, active, leaving, failed or left.</param>
public sealed record SiteReport(string NodeId, string Id, string Address, string State)
{
    public string Region { get; init; } = "";

    public int Priority { get; init; }

    public string Version { get; init; } = "";

    /// <summary>Null: not since the node that answers started.</summary>
    public DateTimeOffset? LastSeen { get; init; }

    public double? RttMs { get; init; }

    /// <summary>How far its clock is ahead; negative: behind.</summary>
    public double? ClockSkewMs { get; init; }
}
