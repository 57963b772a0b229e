namespace Cairn.Admin.Live;

/// <summary>How long a node has been serving.</summary>
internal sealed record UptimeAnswer(long Seconds);
