using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>Produces messages with Debian's kcat, which has its own build of Kafka's client.</summary>
internal sealed class Kcat(string brokers, string topic)
{
    public const string FilePath = "/usr/bin/kcat";

    /// <summary>Sends each line as a message, and returns when the broker has acknowledged all of them.</summary>
    public async Task ProduceAsync(int partition, IEnumerable<string> lines, params string[] flags)
    {
        using ScratchFolder folder = new();
        string file = Path.Combine(folder.Location, "messages");
        await File.WriteAllLinesAsync(file, lines, TestContext.Current.CancellationToken);
        ForeignProgram program = new(FilePath, folder.Location, new Dictionary<string, string>());
        await program.CallAsync(["-P", "-b", brokers, "-t", topic, "-p", $"{partition}", .. flags, "-l", file]);
    }
}
