using Cairn.Primitives.Ids;

namespace Cairn.Objects.Encryption;

/// <summary>
/// The names under which data was encrypted. A copy at another site, a restored version and a re-encoded version have
/// the same bytes under other names.
/// </summary>
/// <param name="Place">What the data key is bound to.</param>
/// <param name="Pieces">The ids that the keys of the pieces derive from, in order.</param>
internal sealed record SealedHome(string Place, IReadOnlyList<DataId> Pieces);
