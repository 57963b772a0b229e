using Cairn.Testing;

namespace Cairn.SystemTests.Installation.MixedConsumer.Fixtures;

/// <summary>A user's library that is compiled against Cairn.Testing.Core only.</summary>
public static class Servers
{
    public static Task<CairnServer> StartAsync() => CairnServer.StartAsync(o => o.UseTls = true);
}
