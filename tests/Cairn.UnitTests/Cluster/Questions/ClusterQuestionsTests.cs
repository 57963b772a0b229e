using Cairn.Cluster.Questions;
using Cairn.Cluster.Security;
using Cairn.Cluster.Transport;
using Cairn.TestSupport.Links;
using Xunit;

namespace Cairn.UnitTests.Cluster.Questions;

public sealed class ClusterQuestionsTests : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly ClusterQuestions _own = Echo("own", 0);
    private readonly List<(string Node, NodeLink Link, TcpEnds Port)> _others = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_node_answers_or_is_missing_with_its_reason()
    {
        ClusterQuestions otherTopics = new("c", TimeProvider.System);
        otherTopics.Answer("other", (_, _) => new([]));
        ClusterQuestions wordy = new("e", TimeProvider.System);
        wordy.Answer("echo", (_, _) => new(new byte[ClusterQuestions.MaxAnswerBytes + 1]));
        await AddAsync("a", Echo("a", 1));
        await AddAsync("b");
        await AddAsync("c", otherTopics);
        await AddAsync("d", new ClusterQuestions("starting", TimeProvider.System));
        await AddAsync("e", wordy);

        NodeAnswers<byte[]> all = await _own.AskAsync("echo", new byte[] { 7 }, Long, onlyNode: null, Token);
        Assert.Equal(["a 0701", "own 0700"], all.Given.Select(given => $"{given.Node} {Convert.ToHexString(given.Answer)}"));
        Assert.Equal([new("b", true), new("c", true), new("d", false), new MissingNode("e", false)], all.Missing);

        NodeAnswers<byte[]> one = await _own.AskAsync("echo", default, Long, "a", Token);
        Assert.Equal("a", Assert.Single(one.Given).Node);
        Assert.Empty(one.Missing);
    }

    [Fact]
    public async Task A_node_alone_answers_itself() =>
        Assert.Equal("own", Assert.Single((await _own.AskAsync("echo", default, Long, onlyNode: null, Token)).Given).Node);

    [Fact]
    public async Task Nodes_that_hang_are_missing_after_the_limit()
    {
        TaskCompletionSource<byte[]> never = new();
        ClusterQuestions other = Echo("a", 1);
        other.Answer("hang", (_, token) => new(never.Task.WaitAsync(token)));
        _own.Answer("hang", (_, _) => new(never.Task));
        await AddAsync("a", other);
        NodeAnswers<byte[]> answers = await _own.AskAsync("hang", default, TimeSpan.FromMilliseconds(50), onlyNode: null, Token);
        Assert.Equal([new("a", false), new MissingNode("own", false)], answers.Missing);
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((_, NodeLink link, TcpEnds port) in _others)
        {
            await link.DisposeAsync();
            await port.DisposeAsync();
        }
    }

    private static ClusterQuestions Echo(string node, byte mark)
    {
        ClusterQuestions questions = new(node, TimeProvider.System);
        questions.Answer("echo", (request, _) => new([.. request.Span, mark]));
        return questions;
    }

    private async Task AddAsync(string node, params INodeService[] services)
    {
        ClusterSecurity security = ClusterSecurity.WithSecret(TcpEnds.Secret);
        TcpEnds port = TcpEnds.Serve(security, services);
        _others.Add((node, await port.ConnectAsync(security), port));
        _own.Others = () => _others.Select(other => (other.Node, other.Link));
    }
}
