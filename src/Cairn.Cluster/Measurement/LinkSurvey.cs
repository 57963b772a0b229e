using Cairn.Cluster.Questions;

namespace Cairn.Cluster.Measurement;

/// <summary>Coordinates the measurement of all links of a cluster.</summary>
/// <remarks>
/// (1) The survey reserves the nodes, so that no other survey disturbs it.
/// (2) It measures disjoint pairs of nodes in rounds, first in one direction and then in the other.
/// (3) Disposal releases the nodes.
/// Failure: a node that fails to renew its reservation is skipped from then on, so its timeout is paid only once.
/// Concurrency: one caller at a time, except that any thread may read the progress.
/// </remarks>
/// <param name="questions">Reaches the nodes.</param>
/// <param name="id">Distinguishes this survey from all others.</param>
public sealed class LinkSurvey(ClusterQuestions questions, Guid id) : IAsyncDisposable
{
    /// <summary>The total time of all transfers that a survey aims for. Large clusters get shorter transfers.</summary>
    private const int TotalTransferMs = 60_000;

    /// <summary>In less time, a single pause of a node would distort the result.</summary>
    private const int MinTransferMs = 500;

    private const int MaxTransferMs = 1000;

    /// <summary>The timeout for a response from memory. It equals the silence after which a link is closed.</summary>
    private static readonly TimeSpan ResponseTime = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<string, string> _skipped = new(StringComparer.Ordinal);
    private readonly Dictionary<(string From, string To), LinkSample> _samples = [];
    private volatile int _finishedLinks;
    private bool _isDisposed;

    /// <summary>The names of all nodes, in order.</summary>
    public IReadOnlyList<string> Nodes { get; } = questions.Nodes;

    /// <summary>The nodes that do not take part, each with one of <see cref="LinkProblems"/>.</summary>
    public IReadOnlyDictionary<string, string> Skipped => _skipped;

    /// <summary>The results so far, including the links that could not be measured.</summary>
    public IReadOnlyDictionary<(string From, string To), LinkSample> Samples => _samples;

    /// <summary>The number of ordered pairs of nodes.</summary>
    public int TotalLinks => Nodes.Count * (Nodes.Count - 1);

    public int FinishedLinks => _finishedLinks;

    private int TransferMs => Math.Clamp(TotalTransferMs / (2 * Nodes.Count), MinTransferMs, MaxTransferMs);

    /// <summary>(1) Returns false if another survey is running.</summary>
    public async Task<bool> TryReserveAsync(CancellationToken cancellationToken)
    {
        // Of two surveys that start together, the one that gets the first node proceeds. Otherwise, both could fail.
        await ReserveAsync([.. Nodes.Where(node => FindProblem(node) is null).Take(1)], cancellationToken);
        if (!_skipped.ContainsValue(LinkProblems.Busy))
        {
            await ReserveAsync(Nodes, cancellationToken);
        }

        return !_skipped.ContainsValue(LinkProblems.Busy);
    }

    /// <summary>(2) Measures every link in both directions.</summary>
    public async Task MeasureAllAsync(CancellationToken cancellationToken)
    {
        foreach ((string First, string Second)[] round in PairSchedule.Plan(Nodes))
        {
            await ReserveAsync(Nodes, cancellationToken);
            await MeasureTogetherAsync(round, cancellationToken);
            await MeasureTogetherAsync([.. round.Select(pair => (pair.Second, pair.First))], cancellationToken);
        }
    }

    /// <summary>Measures a link again while no other is measured, and keeps the better latency and throughput.</summary>
    public async Task MeasureAgainAsync(string from, string to, CancellationToken cancellationToken)
    {
        await ReserveAsync(Nodes, cancellationToken);
        if (await MeasureAsync(from, to, cancellationToken) is { RoundTripMs: { } ms, BytesPerSecond: { } rate })
        {
            LinkSample first = _samples[(from, to)];
            _samples[(from, to)] = new(Math.Min(ms, first.RoundTripMs ?? ms), Math.Max(rate, first.BytesPerSecond ?? 0), Problem: null);
        }
    }

    /// <summary>(3) Releases the nodes. A node that misses the message waits for its reservation to expire.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            await Task.WhenAll(Nodes.Select(node => AskToReserveAsync(node, isRelease: true, CancellationToken.None)));
        }
    }

    private async Task ReserveAsync(IReadOnlyList<string> nodes, CancellationToken cancellationToken)
    {
        string[] asked = [.. nodes.Where(node => !_skipped.ContainsKey(node))];
        string?[] problems = await Task.WhenAll(asked.Select(node => AskToReserveAsync(node, isRelease: false, cancellationToken)));
        foreach ((string node, string? problem) in asked.Zip(problems))
        {
            if (problem is not null)
            {
                _skipped[node] = problem;
            }
        }
    }

    private async Task<string?> AskToReserveAsync(string node, bool isRelease, CancellationToken cancellationToken)
    {
        if (FindProblem(node) is { } problem)
        {
            return problem;
        }

        NodeAnswers<ReservationAnswer> answers =
            await LinkTopics.Reserve.AskAsync(questions, new(id, isRelease), ResponseTime, node, cancellationToken);
        return answers switch
        {
            { Given: [var given] } => given.Answer.IsGranted ? null : LinkProblems.Busy,
            { Missing: [{ IsOlder: true }] } => LinkProblems.Older,
            _ => LinkProblems.Unreachable,
        };
    }

    private async Task MeasureTogetherAsync((string From, string To)[] links, CancellationToken cancellationToken)
    {
        LinkSample[] samples = await Task.WhenAll(links.Select(link => MeasureAsync(link.From, link.To, cancellationToken)));
        foreach (((string, string) link, LinkSample sample) in links.Zip(samples))
        {
            _samples[link] = sample;
        }

        _finishedLinks = _samples.Count;
    }

    private async Task<LinkSample> MeasureAsync(string from, string to, CancellationToken cancellationToken)
    {
        if ((_skipped.GetValueOrDefault(from) ?? _skipped.GetValueOrDefault(to) ?? FindProblem(from)) is { } problem)
        {
            return LinkSample.Unmeasured(problem);
        }

        NodeAnswers<LinkSample> answers =
            await LinkTopics.Measure.AskAsync(questions, new(id, to, TransferMs), LinkProbe.Limit + ResponseTime, from, cancellationToken);
        return answers.Given is [var given] ? given.Answer : LinkSample.Unmeasured(LinkProblems.Unreachable);
    }

    private string? FindProblem(string node) => node == questions.OwnNode ? null : LinkTopics.FindProblem(questions.FindLink(node));
}
