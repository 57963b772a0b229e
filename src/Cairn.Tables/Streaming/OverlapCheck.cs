using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Reads a partition's last message again after an interruption, to see that it is still the same.</summary>
/// <remarks>
/// Purpose: after an unclean election, or in a recreated topic without an ID, other messages have the same offsets.
/// Not checked: a message that retention or compaction has removed.
/// </remarks>
internal sealed class OverlapCheck
{
    private readonly HashSet<int> _checked = [];

    public static MessageMark MarkOf(TopicMessage message)
    {
        string time = message.Time?.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture) ?? "";
        byte[] hash = HMACSHA256.HashData(Encoding.ASCII.GetBytes(time), message.Value ?? []);
        return new MessageMark(message.Offset, Convert.ToHexStringLower(hash, 0, 8));
    }

    public void Reset() => _checked.Clear();

    /// <summary>Returns the offset from which to fetch.</summary>
    public long ChooseOffset(TopicDescription topic, LanePosition position)
    {
        OffsetRange? range = topic.Partitions[position.Partition];
        if (range is null || TopicCheck.IsBeyondEnd(topic, position))
        {
            _checked.Remove(position.Partition);
        }

        long first = range?.First ?? 0;
        return !_checked.Contains(position.Partition) && position.Offset.LastMessage is { } last && last.Offset >= first
            ? last.Offset
            : position.Offset.Next;
    }

    /// <summary>Removes the message that was read again, and marks the run as truncated if it has changed.</summary>
    public MessageRun Trim(MessageRun run, PartitionOffset offset)
    {
        _checked.Add(run.Partition);
        TopicMessage[] overlap = [.. run.Messages.TakeWhile(message => message.Offset < offset.Next)];
        return overlap.Length == 0 ? run : run with
        {
            Messages = [.. run.Messages.Skip(overlap.Length)],
            IsTruncated = run.IsTruncated || overlap.Any(message => MarkOf(message) != offset.LastMessage),
        };
    }
}
