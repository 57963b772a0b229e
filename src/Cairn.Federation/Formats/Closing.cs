namespace Cairn.Federation.Formats;

/// <summary>A site's refusal of writes while it tries to leave. It holds no date, because the clock may be wrong.</summary>
/// <param name="Id">Drawn for each attempt.</param>
/// <param name="LimitMs">The attempt is over once a node has seen it for this long.</param>
internal sealed record Closing(ulong Id, long LimitMs);
