using System.Text.Json;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Passes;

/// <summary>How far the nodes have come with a pass: the content of its document.</summary>
internal sealed record PassCheckpoint
{
    private const int Newest = 1;

    public int Format { get; init; } = Newest;

    /// <summary>Tells the passes of one kind apart.</summary>
    public required string Run { get; init; }

    public required DateTimeOffset Begun { get; init; }

    /// <summary>The pass shows only versions that were made before this one: not those that it makes itself.</summary>
    public required string Before { get; init; }

    public DateTimeOffset? Ended { get; init; }

    /// <summary>It was left out on purpose, and shows nothing.</summary>
    public bool IsSkipped { get; init; }

    public required IReadOnlyList<PassShare> Shares { get; init; }

    public PassStatus GetStatus() => new(Run, Begun, Ended)
    {
        IsSkipped = IsSkipped,
        Counts = Shares.Aggregate(default(PassCounts), (sum, share) => sum + share.Counts),
        Progress = (double)Shares.Count(share => share.IsDone) / Shares.Count,
    };

    public static PassCheckpoint New(string run, DateTimeOffset now, VersionId before, int shares) => new()
    {
        Run = run,
        Begun = now,
        Before = before.ToString(),
        Shares = [.. Enumerable.Repeat(new PassShare(), shares)],
    };

    /// <param name="number">Of the share.</param>
    /// <param name="share">Its new state.</param>
    /// <param name="now">When the pass ends, if this was the last share.</param>
    public PassCheckpoint With(int number, PassShare share, DateTimeOffset now)
    {
        PassShare[] shares = [.. Shares];
        shares[number] = share;
        return this with { Shares = shares, Ended = shares.All(part => part.IsDone) ? now : null };
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, PassJson.Default.PassCheckpoint);

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static PassCheckpoint Decode(ReadOnlyMemory<byte> content)
    {
        try
        {
            PassCheckpoint? pass = JsonSerializer.Deserialize(content.Span, PassJson.Default.PassCheckpoint);
            return pass is null ? throw RecordFormatException.Malformed("a pass is null")
                : pass.Format != Newest ? throw RecordFormatException.Newer("pass", pass.Format, Newest)
                : pass.Shares.Count == 0 || !VersionId.TryParse(pass.Before, out _)
                    ? throw RecordFormatException.Malformed("the checkpoint of a background scan has no work ranges or no start time")
                : pass;
        }
        catch (JsonException problem)
        {
            throw RecordFormatException.Malformed("the checkpoint of a background scan is not the expected JSON: " + problem.Message);
        }
    }
}
