using System.Text.Json.Serialization;

namespace Cairn.Federation;

/// <summary>When a write is answered.</summary>
public enum ReplicationMode
{
    /// <summary>As soon as this site has it.</summary>
    [JsonStringEnumMemberName("async")]
    Async,

    /// <summary>When a majority of the sites of this region has it.</summary>
    [JsonStringEnumMemberName("quorum")]
    Quorum,

    /// <summary>When all sites of this region have it.</summary>
    [JsonStringEnumMemberName("sync")]
    Sync,
}
