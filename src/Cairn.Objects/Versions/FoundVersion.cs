using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;

namespace Cairn.Objects.Versions;

/// <summary>A version with its record taken apart.</summary>
internal sealed record FoundVersion(RegisterValue Value, VersionRecord Record)
{
    /// <summary>Null: the data is not encrypted, or nobody is to read it.</summary>
    public ObjectEncryption? Encryption { get; init; }
}
