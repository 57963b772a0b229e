using System.Buffers.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;

namespace Cairn.Admin.Live;

/// <summary>Merges what the nodes found in their audit files into a page, and says where each of them goes on.</summary>
/// <remarks>
/// Invariant: following the pages gives each record once. A page ends where the node that has searched least far paused, since
/// that node may still have records that are newer than the next ones of the others.
/// </remarks>
internal static class AuditPages
{
    public static AuditReport Merge(NodeAnswers<AuditAnswer> answers, AuditQuestion question, DateTimeOffset now)
    {
        Dictionary<string, Queue<AuditHit>> nodes = answers.Given
            .Where(given => given.Answer.Hits.Count > 0)
            .ToDictionary(given => given.Node, given => new Queue<AuditHit>(given.Answer.Hits));
        List<RequestReport> requests = [];
        while (requests.Count < question.Limit && AuditHit.FindNewest(nodes.Values) is { Count: > 1 } newest)
        {
            requests.Add(newest.Dequeue().Request!);
        }

        // A node that is missing this time keeps its place.
        Dictionary<string, AuditPosition> next = new(question.From ?? []);
        foreach ((string node, Queue<AuditHit> hits) in nodes)
        {
            next[node] = hits.Peek().Position;
        }

        ILookup<bool, string> unsearched =
            answers.Given.Where(given => given.Answer.Hits.Count == 0).ToLookup(given => given.Answer.HasFile, given => given.Node);
        long lost = nodes.Values.Sum(hits => hits.Peek().Lost);
        return new AuditReport(requests, lost, [.. unsearched[false]], [.. answers.MissingNames, .. unsearched[true]], now)
        {
            Next = nodes.Values.All(hits => hits.Peek().Position == default)
                ? null
                : Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(next, LiveJson.Default.DictionaryStringAuditPosition)),
        };
    }

    /// <exception cref="S3Exception">The text is not the "next" of a page.</exception>
    public static Dictionary<string, AuditPosition>? Decode(string? next)
    {
        try
        {
            return next is null
                ? null
                : JsonSerializer.Deserialize(Base64Url.DecodeFromChars(next), LiveJson.Default.DictionaryStringAuditPosition);
        }
        catch (Exception failure) when (failure is FormatException or JsonException)
        {
            throw LiveParameters.Refuse("from", "the 'next' value of the previous page");
        }
    }
}
