using Cairn.Objects.Engine.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Data;

public sealed class CopyPipeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Bytes_that_change_while_they_wait_fail_the_copy(bool isChanged)
    {
        CopyPipe pipe = new();
        Memory<byte> waiting = pipe.GetMemory(100);
        waiting.Span.Fill(1);
        pipe.Advance(100);
        waiting.Span[50] = isChanged ? (byte)2 : (byte)1;
        await pipe.CompleteAsync();

        byte[] stored = new byte[100];
        Assert.Equal(100, await pipe.ReadAsync(stored, TestContext.Current.CancellationToken));
        pipe.NoteStored(stored);
        Assert.Equal(isChanged, Record.Exception(pipe.Verify) is BufferCorruptedException);
    }
}
