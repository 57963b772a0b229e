using Cairn.Primitives.Ids;

namespace Cairn.Objects.Encryption;

/// <summary>Where data was encrypted, for a copy at another site: the copy has the same bytes under other names.</summary>
/// <param name="Place">What the data key is bound to.</param>
/// <param name="Pieces">The ids that the keys of the pieces derive from, in order.</param>
internal sealed record SealedHome(string Place, IReadOnlyList<DataId> Pieces);
