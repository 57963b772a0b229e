namespace Cairn.Client.Admin.Sites;

/// <summary>The limit that counts now (0: none), the last second, and the busiest one.</summary>
public sealed record BandwidthReport(long LimitBytesPerSec, long CurrentBytesPerSec, long PeakBytesPerSec);
