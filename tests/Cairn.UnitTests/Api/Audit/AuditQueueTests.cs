using System.Text;
using Cairn.Telemetry.Audit;
using Xunit;

namespace Cairn.UnitTests.Api.Audit;

[Trait("suite", "slow")]
public sealed class AuditQueueTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-queue-").FullName;

    [Fact]
    public void What_was_not_received_is_there_after_a_restart_and_in_order()
    {
        using (AuditQueue queue = new(_folder))
        {
            queue.Append("1\n2\n3\n"u8);
            Assert.Equal("1\n2\n3\n", Read(queue));
            queue.Advance(2);
        }

        using (AuditQueue queue = new(_folder))
        {
            queue.Append("4\n"u8);
            Assert.Equal("2\n3\n", Read(queue));
            queue.Advance(4);
            Assert.Equal("4\n", Read(queue));
            queue.Advance(2);
            Assert.Equal("", Read(queue));
        }

        using (AuditQueue queue = new(_folder))
        {
            Assert.Equal("", Read(queue));
        }
    }

    [Fact]
    public void Damaged_position_skips_no_record()
    {
        using (AuditQueue queue = new(_folder))
        {
            queue.Append("1\n2\n3\n4\n"u8);
            queue.Advance(2);
        }

        string position = Path.Combine(_folder, "position");
        byte[] bytes = File.ReadAllBytes(position);
        bytes[sizeof(long)] ^= 4;
        File.WriteAllBytes(position, bytes);
        using AuditQueue again = new(_folder);
        Assert.Equal("1\n2\n3\n4\n", Read(again));
    }

    [Fact]
    public void Half_a_line_of_a_killed_process_is_left_out()
    {
        using (AuditQueue queue = new(_folder))
        {
            queue.Append("1\n"u8);
        }

        File.AppendAllText(Assert.Single(Directory.GetFiles(_folder, "*.jsonl")), "{\"half");
        using AuditQueue again = new(_folder);
        again.Append("2\n"u8);
        Assert.Equal("1\n", Read(again));
        again.Advance(2);
        Assert.Equal("2\n", Read(again));
    }

    [Fact]
    public void Files_go_when_they_were_received_and_a_full_queue_takes_nothing_more()
    {
        byte[] line = new byte[AuditLimits.QueueFileBytes];
        Array.Fill(line, (byte)'x');
        line[^1] = (byte)'\n';
        using AuditQueue queue = new(_folder);
        int lines = (int)(AuditLimits.MaxQueuedBytes / line.Length);
        for (int number = 0; number < lines; number++)
        {
            queue.Append(line);
        }

        Assert.Contains("full", Assert.Throws<IOException>(() => queue.Append("more\n"u8)).Message, StringComparison.Ordinal);
        Assert.Equal(lines, Directory.GetFiles(_folder, "*.jsonl").Length);
        byte[] buffer = new byte[16];
        for (int number = 0; number < lines; number++)
        {
            Assert.Equal(line.Length, queue.Read(ref buffer));
            queue.Advance(line.Length);
        }

        queue.Append("more\n"u8);
        Assert.Equal("more\n", Read(queue));
        Assert.Single(Directory.GetFiles(_folder, "*.jsonl"));
    }

    [Fact]
    public void Two_nodes_cannot_share_a_queue()
    {
        using AuditQueue queue = new(_folder);
        Assert.Throws<IOException>(() => new AuditQueue(_folder));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string Read(AuditQueue queue)
    {
        byte[] buffer = new byte[8];
        int size = queue.Read(ref buffer);
        return Encoding.UTF8.GetString(buffer, 0, size);
    }
}
