using Cairn.Drives.Index;
using Cairn.Testing.Drives;
using Cairn.TestSupport.Drives;

namespace Cairn.UnitTests.Drives;

/// <summary>The index of Cairn.Testing. It keeps its rows when it is closed.</summary>
internal sealed class MemoryIndexFixture : IndexFixture
{
    public override IDriveIndex Index { get; protected set; } = new MemoryIndex();

    public override Task ReopenAsync() => Index.DisposeAsync().AsTask();

    public override ValueTask DisposeAsync() => Index.DisposeAsync();
}
