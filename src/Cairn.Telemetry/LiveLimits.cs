namespace Cairn.Telemetry;

/// <summary>Bounds of trace, log and audit search.</summary>
public static class LiveLimits
{
    /// <summary>Streams that one node serves at a time: a team of operators with a few windows each.</summary>
    public const int MaxStreams = 16;

    /// <summary>Traces that one node feeds, through whichever node they are watched. Each request is matched against all.</summary>
    public const int MaxWatches = 32;

    /// <summary>Requests a second that a person can still follow.</summary>
    public const int DefaultRate = 50;

    /// <summary>Requests a second. With the next bound, it keeps a node's answer to about a megabyte.</summary>
    public const int MaxRate = 2000;

    public const int MaxRateWithSpans = 200;

    /// <summary>Entries of an answer of log or audit: a few screens.</summary>
    public const int DefaultEntries = 100;

    /// <summary>All that a node keeps of its log, so that one answer can hold it.</summary>
    public const int MaxEntries = 2000;

    /// <summary>Characters of a filter, and of a text that a client chose: the longest key.</summary>
    public const int MaxText = 1024;

    /// <summary>Characters of entries in a node's answer. JSON may take six bytes for one, and the link carries 8 MiB.</summary>
    public const int MaxAnswerText = 1 << 20;

    /// <summary>Between two events of a stream.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a node may take to answer from memory: the silence after which its link is given up anyway.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);

    /// <summary>How long a node may take to answer from its file systems.</summary>
    public static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(10);

    /// <summary>A client that takes no event for this long loses its stream, so that it does not hold up a drain.</summary>
    public static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(10);

    /// <summary>A node drops a trace that nobody collected for this long. It is longer than the slowest round of a stream.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(20);
}
