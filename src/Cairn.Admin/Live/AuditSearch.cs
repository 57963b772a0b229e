using Cairn.Client.Admin;
using Cairn.Telemetry;
using Cairn.Telemetry.Audit;

namespace Cairn.Admin.Live;

/// <summary>Searches the audit files of this node from new to old, a bounded part for each question.</summary>
/// <remarks>Concurrency: any caller. A device that hangs holds at most <see cref="MaxSearches"/> threads.</remarks>
/// <param name="file">Null if the node writes none.</param>
/// <param name="node">What the layout calls this node.</param>
internal sealed class AuditSearch(AuditFile? file, string node)
{
    private const int MaxSearches = 4;

    /// <summary>Records are dated before they are appended, so neighbours may be out of order by this much.</summary>
    private static readonly TimeSpan Disorder = TimeSpan.FromMinutes(1);

    private int _searches;

    /// <summary>Bytes that one question reads: about 30,000 records, a fraction of a second.</summary>
    public int MaxSearchedBytes { get; init; } = 16 << 20;

    public async ValueTask<AuditAnswer> SearchAsync(AuditQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return Interlocked.Increment(ref _searches) > MaxSearches || file is null
                ? new AuditAnswer([], HasFile: file is not null)
                : new AuditAnswer(await Task.Run(() => Search(file, question, cancellationToken), cancellationToken));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new AuditAnswer([]);
        }
        finally
        {
            Interlocked.Decrement(ref _searches);
        }
    }

    private List<AuditHit> Search(AuditFile files, AuditQuestion question, CancellationToken cancellationToken)
    {
        AuditPosition? from = question.From is { } all && all.TryGetValue(node, out AuditPosition own) ? own : null;
        List<AuditHit> hits = [];
        DateTimeOffset reached = DateTimeOffset.MaxValue;
        long lost = 0, searchedBytes = 0, foundBytes = 0;
        foreach ((ReadOnlyMemory<byte> line, AuditPosition end) in AuditLines.Read(files.ListPaths(), from))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hits.Count >= question.Limit || searchedBytes >= MaxSearchedBytes || foundBytes >= LiveLimits.MaxAnswerText)
            {
                return [.. hits, new AuditHit(end, reached, lost)];
            }

            (DateTimeOffset? time, RequestReport? request, long lostHere) = AuditLineReader.Read(line, question.Filter, node);
            searchedBytes += line.Length;
            reached = time ?? reached;
            if (question.Since - reached > Disorder)
            {
                break;
            }

            if (reached < question.Since || reached >= question.Until)
            {
                continue;
            }

            lost += lostHere;
            if (request is not null)
            {
                hits.Add(new AuditHit(end, reached, lost, request));
                foundBytes += Math.Min(line.Length, AuditLineReader.MaxRecordBytes);
            }
        }

        return [.. hits, new AuditHit(default, DateTimeOffset.MinValue, lost)];
    }
}
