using System.Text;
using System.Text.Json;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Api.Audit;

public sealed class AuditWriterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task What_a_destination_refuses_is_brought_again_and_in_order()
    {
        StubbornDestination destination = new() { Refusals = 2 };
        await using (AuditWriter writer = new(destination, TimeProvider.System, NullLogger.Instance))
        {
            writer.Append("1\n"u8);
            writer.Append("2\n"u8);
            await destination.Refused.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
            writer.Append("3\n"u8);
            await destination.Taken.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
        }

        Assert.Equal("1\n2\n3\n", destination.Text);
    }

    [Fact]
    public async Task What_does_not_fit_is_counted_in_the_log_itself()
    {
        byte[] line = new byte[AuditLimits.MaxBufferedBytes / 4];
        Array.Fill(line, (byte)'x');
        line[^1] = (byte)'\n';
        StubbornDestination destination = new() { Refusals = int.MaxValue };
        await using (AuditWriter writer = new(destination, TimeProvider.System, NullLogger.Instance))
        {
            writer.Append("first\n"u8);
            await destination.Refused.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
            for (int number = 0; number < 7; number++)
            {
                writer.Append(line);
            }

            destination.Refusals = 0;

            await destination.Taken.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
            using var limit = new CancellationTokenSource(Patience);
            while (destination.Calls < 2)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(5), limit.Token);
            }

            writer.Append("last\n"u8);
        }

        string[] lines = destination.Text.Split('\n');
        Assert.Equal("first", lines[0]);
        Assert.Equal(4, lines.Count(found => found.StartsWith('x')));
        Assert.Equal(3, JsonElement.Parse(lines[^3]).GetProperty("lostRecords").GetInt32());
        Assert.Equal("last", lines[^2]);
    }

    [Fact]
    public async Task A_flood_of_anonymous_records_does_not_displace_the_records_of_users()
    {
        byte[] line = new byte[AuditLimits.MaxBufferedBytes / 4];
        StubbornDestination destination = new() { Refusals = int.MaxValue };
        await using (AuditWriter writer = new(destination, TimeProvider.System, NullLogger.Instance))
        {
            writer.Append("first\n"u8);
            await destination.Refused.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
            Assert.Null(writer.FindShortage());
            for (int number = 0; number < 7; number++)
            {
                writer.Append(line, isAnonymous: true);
            }

            writer.Append("user\n"u8);
            Assert.True(writer.FindShortage() is { Resource: "audit queue", IsExhausted: true });
            destination.Refusals = 0;
        }

        string[] lines = destination.Text.Split('\n');
        Assert.EndsWith("user", lines[^3], StringComparison.Ordinal);
        Assert.Equal(4, JsonElement.Parse(lines[^2]).GetProperty("lostRecords").GetInt32());
    }

    private sealed class StubbornDestination : IAuditDestination
    {
        private readonly StringBuilder _text = new();
        private int _calls;

        public int Refusals { get; set; }

        /// <summary>How often lines were taken.</summary>
        public int Calls => Volatile.Read(ref _calls);

        public TaskCompletionSource Refused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Taken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Name => "test";

        public string Text => _text.ToString();

        public void Append(ReadOnlySpan<byte> lines)
        {
            if (Refusals > 0)
            {
                Refusals--;
                Refused.TrySetResult();
                throw new IOException("not now");
            }

            _text.Append(Encoding.UTF8.GetString(lines));
            Interlocked.Increment(ref _calls);
            Taken.TrySetResult();
        }
    }
}
