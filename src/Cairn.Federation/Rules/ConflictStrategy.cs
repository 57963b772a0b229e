using System.Text.Json.Serialization;

namespace Cairn.Federation.Rules;

/// <summary>Which of several writes that did not know each other is the object. The others are in the conflict log.</summary>
public enum ConflictStrategy
{
    [JsonStringEnumMemberName("last-write-wins")]
    LastWriteWins,

    [JsonStringEnumMemberName("first-write-wins")]
    FirstWriteWins,

    /// <summary>The last write is shown; the others never expire, so that an application can merge them.</summary>
    [JsonStringEnumMemberName("vector-clock-merge")]
    VectorClockMerge,

    /// <summary>The write of the site with the lowest priority number.</summary>
    [JsonStringEnumMemberName("site-priority")]
    SitePriority,

    /// <summary>The first write in the order that the rules name.</summary>
    [JsonStringEnumMemberName("custom")]
    Custom,
}
