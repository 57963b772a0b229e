using Cairn.Objects.Encryption;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>A version that is durable at its write quorum.</summary>
/// <param name="Version">Null for the null version.</param>
/// <param name="IsVersioned">The version id is worth showing (versioning is or was on).</param>
/// <param name="ETag">Without quotes.</param>
/// <param name="LastModified">The time at which the version was created.</param>
/// <param name="Size">Bytes.</param>
/// <param name="Checksum">Kept with the version.</param>
public sealed record PutReceipt(
    VersionId Version,
    bool IsVersioned,
    string ETag,
    DateTimeOffset LastModified,
    long Size,
    ObjectChecksum? Checksum)
{
    /// <summary>As ObjectDescription.Origin.</summary>
    public Guid? Origin { get; init; }

    /// <summary>The version id as clients know it.</summary>
    public string VersionName => VersionOrigin.NameOf(Version, Origin);

    /// <summary>How the data is encrypted; null: it is not. It cannot be opened.</summary>
    public ObjectEncryption? Encryption { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];
}
