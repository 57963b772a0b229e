using System.Buffers.Binary;
using System.Collections.Concurrent;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>Gives the offsets of a named time zone to the second.</summary>
/// <remarks>
/// Purpose: TimeZoneInfo cuts the seconds off historical offsets, and knows no time before the year 1. The zone's own
/// file therefore decides up to its last transition, and TimeZoneInfo decides afterwards.
/// See: RFC 9636, "The Time Zone Information Format (TZif)".
/// </remarks>
internal sealed class ZoneHistory
{
    private const int HeaderBytes = 44;
    private const int TypeBytes = 6;

    // The operating system's database bounds the number of entries.
    private static readonly ConcurrentDictionary<string, ZoneHistory> Known = new();

    private readonly TimeZoneInfo _zone;

    // The transitions in seconds since 1970. _offsets[n] applies before _transitions[n].
    private readonly long[] _transitions = [];
    private readonly int[] _offsets = [];

    private ZoneHistory(TimeZoneInfo zone)
    {
        _zone = zone;
        string path = Path.Combine("/usr/share/zoneinfo", zone.Id);
        ReadOnlySpan<byte> file = File.Exists(path) ? File.ReadAllBytes(path) : [];
        if (!file.StartsWith("TZif"u8) || file[4] == 0)
        {
            return;
        }

        // The first block has 32-bit times, and the second block repeats it with 64-bit times.
        file = file[(HeaderBytes + Count(file, 0) + Count(file, 1) + (8 * Count(file, 2)) + (5 * Count(file, 3))
            + (TypeBytes * Count(file, 4)) + Count(file, 5))..];
        int count = Count(file, 3);
        ReadOnlySpan<byte> indexes = file[(HeaderBytes + (sizeof(long) * count))..];
        ReadOnlySpan<byte> types = indexes[count..];
        _transitions = new long[count];
        _offsets = new int[count];
        for (int index = 0; index < count; index++)
        {
            _transitions[index] = BinaryPrimitives.ReadInt64BigEndian(file[(HeaderBytes + (sizeof(long) * index))..]);
            int type = index == 0 ? 0 : indexes[index - 1];
            _offsets[index] = BinaryPrimitives.ReadInt32BigEndian(types[(TypeBytes * type)..]);
        }
    }

    /// <summary>Returns null if the operating system does not know the zone.</summary>
    public static ZoneHistory? Find(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? zone)
        ? Known.GetOrAdd(zone.Id, _ => new ZoneHistory(zone))
        : null;

    /// <summary>Returns the seconds east of Greenwich at a time, which counts microseconds since 1970.</summary>
    public int GetOffset(long time)
    {
        (long seconds, long rest) = Math.DivRem(time, TimeSpan.MicrosecondsPerSecond);
        int found = Array.BinarySearch(_transitions, rest < 0 ? seconds - 1 : seconds);
        int next = found >= 0 ? found + 1 : ~found;
        if (next < _offsets.Length)
        {
            return _offsets[next];
        }

        return TimeText.FromMicroseconds(time) is { } known ? (int)_zone.GetUtcOffset(known).TotalSeconds : 0;
    }

    private static int Count(ReadOnlySpan<byte> header, int index) =>
        BinaryPrimitives.ReadInt32BigEndian(header[(20 + (sizeof(int) * index))..]);
}
