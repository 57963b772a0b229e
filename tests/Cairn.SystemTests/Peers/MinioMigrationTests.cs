using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Cairn takes over the data of a real MinIO.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class MinioMigrationTests
{
    [Theory]
    [InlineData("in_place.py")]
    [InlineData("in_place_cluster.py")]
    [InlineData("minio_drives.py")]
    [InlineData("pull.py")]
    public Task A_session_with_a_peer_succeeds(string script) => PeerScript.ExpectOkAsync(script);
}
