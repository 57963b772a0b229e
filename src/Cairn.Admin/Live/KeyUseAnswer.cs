namespace Cairn.Admin.Live;

/// <summary>The last use of each access key on one node, and the moment from which on the node knows all uses.</summary>
internal sealed record KeyUseAnswer(IReadOnlyDictionary<string, DateTimeOffset> LastUsed, DateTimeOffset Since);
