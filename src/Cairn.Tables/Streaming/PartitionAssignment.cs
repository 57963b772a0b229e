namespace Cairn.Tables.Streaming;

/// <summary>Shares the partitions of a source among the nodes that can read its topic.</summary>
/// <remarks>Purpose: it only avoids duplicate work. Nodes that disagree still write each message once.</remarks>
internal sealed class PartitionAssignment
{
    private readonly string[] _nodes;
    private readonly int _rotation;

    public PartitionAssignment(string source, IEnumerable<ConsumerReport> reports)
    {
        Reports = [.. reports.Where(each => each.Source == source).OrderBy(each => each.Node, StringComparer.Ordinal)];
        bool isAnyConnected = Reports.Any(report => report.IsConnected);
        _nodes = [.. Reports.Where(report => report.IsConnected == isAnyConnected).Select(report => report.Node)];

        // Topics with one partition should not all go to the first node.
        _rotation = source.Sum(letter => letter);
    }

    public IReadOnlyList<ConsumerReport> Reports { get; }

    public int NodeCount => _nodes.Length;

    public string? FindNode(int partition) => NodeCount == 0 ? null : _nodes[(_rotation + partition) % NodeCount];
}
