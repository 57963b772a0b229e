using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>One register in a listing.</summary>
/// <param name="Name">The register's name (without space and bucket).</param>
/// <param name="Entries">The same entries as in RegisterView. With AllVersions, all entries, newest first, up to the
/// limit.</param>
/// <param name="IsCut">True if more entries of this register follow.</param>
public sealed record ListRow(ReadOnlyMemory<byte> Name, IReadOnlyList<RegisterEntry> Entries, bool IsCut)
{
    /// <summary>See RegisterView.Floor.</summary>
    public Ballot Floor { get; init; }
}
