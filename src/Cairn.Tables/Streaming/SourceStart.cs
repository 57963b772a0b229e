using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Finds the offsets that "earliest", "latest" or a time stands for.</summary>
internal sealed class SourceStart
{
    private readonly bool _isLatest;
    private readonly DateTimeOffset? _time;

    /// <exception cref="TableException">Invalid.</exception>
    public SourceStart(string? text, DateTimeOffset now)
    {
        _isLatest = string.Equals(text, "latest", StringComparison.OrdinalIgnoreCase);
        if (text is null || _isLatest || text.Equals("earliest", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        if (!TimeText.TryParse(text, out DateTimeOffset time) || time < DateTimeOffset.UnixEpoch || time > now)
        {
            throw TableException.Invalid(
                "The start must be earliest, latest, or a time between 1970 and now, such as 2024-01-18T10:30:00Z.");
        }

        _time = time;
    }

    public bool IsTime => _time is not null;

    public async Task<IReadOnlyList<long>> FindOffsetsAsync(
        ITopicReader reader, TopicDescription topic, CancellationToken cancellationToken)
    {
        if (TopicCheck.FindProblem(topic, needsLeaders: true) is { } problem)
        {
            throw problem;
        }

        if (_time is { } time)
        {
            return await reader.FindOffsetsAsync(time, cancellationToken);
        }

        return [.. topic.Partitions.Select(range => _isLatest ? range!.End : range!.First)];
    }
}
