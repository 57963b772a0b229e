using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.BadInput;

/// <summary>Other clients are served within seconds while many clients stall.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class ServiceTimeTests
{
    private static readonly TimeSpan ServiceLimit = TimeSpan.FromSeconds(5);

    [Fact]
    public Task Stalled_uploads_and_downloads_do_not_slow_others_down() => SlowClientTests.StallTransfersAsync(ServiceLimit);

    [Fact]
    public Task Half_open_connections_do_not_slow_others_down() => SlowClientTests.StallConnectionsAsync(ServiceLimit);
}
