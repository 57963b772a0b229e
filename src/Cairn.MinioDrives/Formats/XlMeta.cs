using System.IO.Hashing;

namespace Cairn.MinioDrives.Formats;

/// <summary>Parses xl.meta, the file in which one drive lists all versions of one key.</summary>
/// <remarks>
/// Layout: "XL2 ", a version, a block of MessagePack metadata, its checksum, and the shards of small objects. Version 1.0 has only the
/// metadata, 1.1 adds the shards, 1.2 adds the checksum, and 1.3 stores a short header before each entry.
/// Failure: anything that is damaged or unknown throws <see cref="InvalidDataException"/>.
/// </remarks>
internal static class XlMeta
{
    public const string FileName = "xl.meta";
    public const string LegacyFileName = "xl.json";
    public const string LegacyReason = "The key has a version in the format that MinIO used until 2020. Copy it from a running MinIO.";

    private const int HeaderSize = 8;
    private const int MaxEntryFormat = 3;
    private const long MaxPartSize = 1L << 46;

    public static List<VersionEntry> Parse(ReadOnlyMemory<byte> file) => Decoding.Run("The file xl.meta", () =>
    {
        int minor = ReadMinorVersion(file.Span);
        PackedValue first = new(file[HeaderSize..]);
        if (minor >= 2 && first.Next.Number != (uint)XxHash64.HashToUInt64(first.Bytes.Span))
        {
            throw new InvalidDataException("The file xl.meta has a wrong checksum.");
        }

        PackedValue block = minor == 0 ? first : new PackedValue(first.Bytes);
        List<VersionEntry> entries = (minor == 3 ? ReadBodies(block) : block.ToMap()["Versions"].ToList()).ConvertAll(ReadEntry);
        ReadOnlyMemory<byte> rest = minor >= 2 ? first.Next.Rest : first.Rest;
        if (!rest.IsEmpty)
        {
            LocateInlineShards(entries, new PackedValue(rest[1..]), file.Length);
        }

        return entries.DistinctBy(entry => (entry.Id, entry.ModifiedNs)).ToList();
    });

    private static int ReadMinorVersion(ReadOnlySpan<byte> file) => file switch
    {
        [(byte)'{', ..] => throw new InvalidDataException(LegacyReason),
        _ when file.StartsWith("XL2 1   "u8) => 0,
        [_, _, _, _, 1, 0, >= 1 and <= 3 and var minor, 0, ..] when file.StartsWith("XL2 "u8) => minor,
        _ => throw new FormatException(),
    };

    private static List<PackedValue> ReadBodies(PackedValue block)
    {
        if (Math.Max(block.Number, block.Next.Number) > MaxEntryFormat)
        {
            throw new InvalidDataException("The file xl.meta has a newer format than Cairn can read. Copy the key from a running server.");
        }

        PackedValue value = block.Next.Next;
        List<PackedValue> bodies = [];
        for (long count = value.Number; count > 0; count--)
        {
            // The header before each body only repeats some of its fields.
            value = value.Next.Next;
            bodies.Add(new PackedValue(value.Bytes));
        }

        return bodies;
    }

    private static VersionEntry ReadEntry(PackedValue value)
    {
        Dictionary<string, PackedValue> body = value.ToMap();
        bool isMarker = body["Type"].Number switch
        {
            1 => false,
            2 => true,
            3 => throw new InvalidDataException(LegacyReason),
            _ => throw new FormatException(),
        };
        Dictionary<string, PackedValue> fields = body[isMarker ? "DelObj" : "V2Obj"].ToMap();
        VersionEntry entry = new()
        {
            Id = fields["ID"].Uuid == Guid.Empty ? "null" : fields["ID"].Uuid.ToString(),
            ModifiedNs = fields["MTime"].Number,
            IsDeleteMarker = isMarker,
            DataFolder = fields.GetValueOrDefault("DDir").Uuid,
            Scheme = isMarker ? default : new ErasureScheme(fields["EcM"].Number32, fields["EcN"].Number32, fields["EcBSize"].Number32),
            Distribution = fields.GetValueOrDefault("EcDist").ToList().ConvertAll(shard => shard.Number32 - 1),
            ClaimedShard = fields.GetValueOrDefault("EcIndex").Number32 - 1,
            Parts = isMarker ? [] : ReadParts(fields),
        };
        bool hasEachShard = entry.Distribution.Order().SequenceEqual(Enumerable.Range(0, entry.Scheme.TotalShards));
        if (!isMarker && (!entry.Scheme.IsValid || !hasEachShard || fields["EcAlgo"].Number != 1))
        {
            throw new FormatException();
        }

        foreach (string map in (string[])["MetaSys", "MetaUsr"])
        {
            foreach ((string name, PackedValue content) in fields.GetValueOrDefault(map).ToMap())
            {
                entry.AddMetadata(name, content.Bytes.Span, isInternal: map == "MetaSys");
            }
        }

        return entry;
    }

    private static StoredPart[] ReadParts(Dictionary<string, PackedValue> fields)
    {
        List<PackedValue> sizes = fields["PartSizes"].ToList();
        List<PackedValue> plainSizes = fields.GetValueOrDefault("PartASizes").ToList();
        StoredPart[] parts = [.. fields["PartNums"].ToList().Select((number, index) =>
            new StoredPart(number.Number32, sizes[index].Number, plainSizes.ElementAtOrDefault(index).Number))];
        bool hasValidSizes = parts.All(part => part.StoredSize is >= 0 and <= MaxPartSize && part.PlainSize <= MaxPartSize);
        return hasValidSizes && parts.Sum(part => part.StoredSize) == fields["Size"].Number ? parts : throw new FormatException();
    }

    private static void LocateInlineShards(List<VersionEntry> entries, PackedValue map, int fileSize)
    {
        Dictionary<string, PackedValue> shards = map.ToMap();
        foreach (VersionEntry entry in entries)
        {
            // The first releases with inline data stored it under the name of the data folder.
            PackedValue shard = shards.GetValueOrDefault(shards.ContainsKey(entry.Id) ? entry.Id : entry.DataFolder.ToString());
            if (entry.Parts.Count == 1 && !shard.Bytes.IsEmpty)
            {
                entry.InlineOffset = fileSize - shard.Rest.Length - shard.Bytes.Length;
            }
        }
    }
}
