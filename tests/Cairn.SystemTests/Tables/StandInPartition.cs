using System.IO.Compression;
using System.Numerics;
using System.Text;

namespace Cairn.SystemTests.Tables;

/// <summary>The log of a partition in a stand-in cluster, with transactions. It is thread-safe.</summary>
internal sealed class StandInPartition
{
    private const int Gzip = 1, Transactional = 16, Control = 32, NoProducer = -1;

    private readonly Lock _gate = new();
    private readonly List<(long First, long Next, byte[] Body)> _batches = [];
    private readonly Dictionary<long, long> _open = [];
    private readonly List<(long Producer, long First, long Marker)> _aborted = [];
    private long _end;

    public int Leader { get; init; }

    public static Batch Compress(int count, string value) => Encode(Gzip, NoProducer, [], [.. Enumerable.Repeat(value, count)]);

    public void Add(params string[] values) => Add(Encode(0, NoProducer, [], values));

    public void Add(Batch batch)
    {
        lock (_gate)
        {
            _batches.Add((_end, _end += batch.Count, batch.Body));
        }
    }

    public void AddInTransaction(long producer, params string[] values)
    {
        lock (_gate)
        {
            _open.TryAdd(producer, _end);
            Add(Encode(Transactional, producer, [], values));
        }
    }

    public void EndTransaction(long producer, bool commits)
    {
        lock (_gate)
        {
            _open.Remove(producer, out long first);
            if (!commits)
            {
                _aborted.Add((producer, first, _end));
            }

            Add(Encode(Transactional | Control, producer, [0, 0, 0, (byte)(commits ? 1 : 0)], [new('\0', 6)]));
        }
    }

    public long FindEnd(bool isCommitted)
    {
        lock (_gate)
        {
            return isCommitted ? _open.Values.Append(_end).Min() : _end;
        }
    }

    /// <summary>Writes this partition's part of a fetch response, and returns the size of its batches.</summary>
    /// <remarks>Only the first batch of a response may exceed the limit.</remarks>
    public int WriteFetch(KafkaWire response, long offset, bool isCommitted, long limit, bool isFirst)
    {
        lock (_gate)
        {
            long end = FindEnd(isCommitted);
            KafkaWire records = new();
            int size = 0;
            foreach ((long first, _, byte[] body) in _batches.Where(batch => batch.Next > offset && batch.Next <= end))
            {
                if (size + body.Length > limit && (size > 0 || !isFirst))
                {
                    break;
                }

                records.Int64(first).Block(body);
                size += body.Length;
            }

            response.Int16(0).Int64(_end).Int64(FindEnd(isCommitted: true))
                .Each(_aborted.Where(each => isCommitted && each.Marker >= offset), each => response.Int64(each.Producer).Int64(each.First))
                .Block(records.ToArray());
            return size;
        }
    }

    private static Batch Encode(int attributes, long producer, byte[] key, string[] values)
    {
        using MemoryStream records = new();
        using (Stream target = attributes == Gzip ? new GZipStream(records, CompressionLevel.SmallestSize) : records)
        {
            foreach ((int index, string value) in values.Index())
            {
                KafkaWire fields = new KafkaWire(0, 0).Signed(index).Signed(key.Length == 0 ? -1 : key.Length).Raw(key);
                byte[] record = fields.Signed(value.Length).Raw(Encoding.ASCII.GetBytes(value)).Signed(0).ToArray();
                target.Write(new KafkaWire().Signed(record.Length).Raw(record).ToArray());
            }
        }

        long timeMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        byte[] content = new KafkaWire().Int16(attributes).Int32(values.Length - 1).Int64(timeMs).Int64(timeMs)
            .Int64(producer).Int16(0).Int32(0).Int32(values.Length).Raw(records.ToArray()).ToArray();
        uint checksum = ~content.Aggregate(uint.MaxValue, BitOperations.Crc32C);
        return new Batch(values.Length, new KafkaWire().Int32(-1).Raw(2).Int32((int)checksum).Raw(content).ToArray());
    }

    /// <summary>A record batch without its offset and length.</summary>
    public sealed record Batch(int Count, byte[] Body);
}
