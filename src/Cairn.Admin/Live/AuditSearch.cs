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

    /// <summary>Bytes that one question reads from each series of files: about 30,000 records, a fraction of a second.</summary>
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

    /// <summary>Merges the audit files with their overflow, until the one that has come less far pauses.</summary>
    private List<AuditHit> Search(AuditFile files, AuditQuestion question, CancellationToken cancellationToken)
    {
        if (!question.KnowsOverflow && files.Overflow.ListPaths().Any(File.Exists))
        {
            // The asking node then reports that this one was not searched.
            return [];
        }

        AuditPosition? from = question.From is { } all && all.TryGetValue(node, out AuditPosition own) ? own : null;
        AuditPosition? overflowFrom = from is { } known ? new(known.OverflowFile, known.OverflowOffset) : null;
        Queue<AuditHit> main = new(Search(files, from, question, cancellationToken));
        Queue<AuditHit> overflow = new(Search(files.Overflow, overflowFrom, question, cancellationToken));
        List<AuditHit> hits = [];
        while (true)
        {
            (AuditHit first, AuditHit second) = (main.Peek(), overflow.Peek());
            Queue<AuditHit> newest = AuditHit.FindNewest([main, overflow])!;
            hits.Add(newest.Dequeue() with
            {
                Position = first.Position with { OverflowFile = second.Position.File, OverflowOffset = second.Position.Offset },
                Lost = first.Lost + second.Lost,
            });
            if (newest.Count == 0)
            {
                return hits;
            }
        }
    }

    private List<AuditHit> Search(AuditFile files, AuditPosition? from, AuditQuestion question, CancellationToken cancellationToken)
    {
        List<AuditHit> hits = [];
        DateTimeOffset reached = DateTimeOffset.MaxValue;
        long lost = 0, searchedBytes = 0, foundBytes = 0;
        foreach ((ReadOnlyMemory<byte> line, AuditPosition end) in AuditLines.Read(files.ListPaths(), from))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hits.Count >= question.Limit || searchedBytes >= MaxSearchedBytes || foundBytes >= LiveLimits.MaxAnswerText / 2)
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
