using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>The result of a <see cref="WalSearch"/>.</summary>
/// <param name="Place">Where the log is, or else where it should be. Null if it is stored with the index.</param>
/// <param name="IsThere">False if the log is missing.</param>
internal sealed record WalFinding(WalPlace? Place, bool IsThere)
{
    /// <summary>True if the log is in a given folder instead of the recorded one.</summary>
    public bool HasMoved { get; init; }
}
