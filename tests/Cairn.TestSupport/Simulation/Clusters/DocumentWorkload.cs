using System.Globalization;
using System.Text;
using Cairn.Objects.Caching;
using Cairn.Objects.Documents;
using Cairn.TestSupport.Histories;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Clusters;

/// <summary>What the clients that use documents share: the names they fight over, and what happened to each.</summary>
internal sealed class DocumentWorkload(World world, OutcomeCounts outcomes)
{
    private readonly Queue<(TimeSpan Time, long Tick)> _recent = [];
    private readonly Dictionary<string, long> _acknowledged = [];
    private long _forgotten;
    private int _lastContent;

    public static IReadOnlyList<string> Names { get; } = ["policies/a", "users/a", "users/b"];

    public World World => world;

    public OutcomeCounts Outcomes => outcomes;

    public ObjectHistory History { get; } = new() { OnEvent = text => world.Record("documents", text) };

    /// <summary>A number that no other write has, which is all that a document holds.</summary>
    public int NextContent() => ++_lastContent;

    /// <summary>The content of a document: its number, and as many bytes more as the number wants.</summary>
    public static byte[] Encode(int content)
    {
        int padding = content % 7 == 0 ? 5_000 : 0;
        return Encoding.ASCII.GetBytes(content.ToString(CultureInfo.InvariantCulture) + new string(' ', padding));
    }

    public static int ContentOf(Document? document) => document is null
        ? 0
        : int.Parse(document.Content.Span, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture);

    public static ObjectState StateOf(int content) => new(content, 0, 0);

    /// <summary>A change was answered, or refused: from now on every node must show what led to it, also from memory.</summary>
    public void Acknowledge(string name) => _acknowledged[name] = History.Tick();

    /// <summary>The earliest moment whose state a node may show from memory in answer to a call that begins now.</summary>
    public long MemoryOf(string name)
    {
        _recent.Enqueue((world.Now, History.Tick()));
        while (_recent.TryPeek(out (TimeSpan Time, long Tick) first) && first.Time < world.Now - SharedCache<Document>.Lease)
        {
            _forgotten = _recent.Dequeue().Tick;
        }

        return Math.Max(_forgotten, _acknowledged.GetValueOrDefault(name));
    }

    /// <exception cref="SimulationFailure">No order explains what clients were told.</exception>
    public void Conclude()
    {
        if (History.FindViolation() is { } violation)
        {
            throw world.Fail(violation);
        }
    }
}
