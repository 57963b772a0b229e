using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>The layout as the JSON document that every drive keeps (docs/formats/layout.md).</summary>
/// <remarks>
/// Written in the oldest format that can say everything, so that nodes of a release before can read it until an administrator
/// changes the layout, or records are stored that they do not know.
/// </remarks>
public static class LayoutCodec
{
    private const int FirstVersion = 1;
    private const int VersionWithProgress = 2;
    private const int VersionWithRequirement = 3;
    private const int FormatVersion = 4;

    public static byte[] Encode(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ArrayBufferWriter<byte> buffer = new();
        int version = VersionOf(layout);
        using (Utf8JsonWriter json = new(buffer, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteNumber("formatVersion", version);
            json.WriteNumber("epoch", layout.Epoch);
            json.WriteNumber("width", layout.Width);
            json.WriteNumber("standardParity", layout.Standard.ParityShards);
            json.WriteNumber("reducedRedundancyParity", layout.ReducedRedundancy.ParityShards);
            json.WriteStartArray("drives");
            foreach (LayoutDrive drive in layout.Drives)
            {
                json.WriteStartObject();
                json.WriteString("id", drive.Id.Value);
                json.WriteString("node", drive.Node);
                json.WriteString("zone", drive.Zone);
                json.WriteNumber("weight", drive.Weight);
                if (version > FirstVersion)
                {
                    json.WriteNumber("duty", (int)drive.Duty);
                }

                json.WriteEndObject();
            }

            json.WriteEndArray();
            WriteFormer(json, layout.Former);
            json.WriteBase64String("partitions", EncodeTable(layout.Table.Span));
            if (version > FirstVersion)
            {
                WriteVoters(json, "voters", layout.Voters);
                if (layout.FormerVoters.Count > 0)
                {
                    WriteVoters(json, "formerVoters", layout.FormerVoters);
                }

                WriteProgress(json, layout.Progress);
            }

            if (layout.IsNew)
            {
                json.WriteBoolean("isNew", true);
            }

            if (version > VersionWithProgress)
            {
                json.WriteNumber("leastVersion", layout.LeastVersion);
                json.WriteBoolean("hasBegun", layout.Progress.HasBegun);
            }

            if (version > VersionWithRequirement)
            {
                CodeChangeCodec.Write(json, layout.Progress);
            }

            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <exception cref="InvalidDataException">Not a layout, or of a newer format; the message says which.</exception>
    public static StoreLayout Decode(ReadOnlyMemory<byte> document)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(document);
            JsonElement root = json.RootElement;
            int version = root.GetProperty("formatVersion").GetInt32();
            if (version is < FirstVersion or > FormatVersion)
            {
                throw new InvalidDataException(
                    $"The layout on this drive has format {version}, but this release supports up to {FormatVersion}. Update Cairn.");
            }

            byte least = version > VersionWithProgress ? root.GetProperty("leastVersion").GetByte() : (byte)0;
            if (least > ProtocolRange.Current.Newest)
            {
                throw new InvalidDataException(
                    $"This store holds records that only newer releases can read: it requires cluster protocol version {least}, "
                    + $"but this release supports versions up to {ProtocolRange.Current.Newest}. Update Cairn.");
            }

            return new StoreLayout(
                root.GetProperty("epoch").GetInt64(),
                [.. root.GetProperty("drives").EnumerateArray().Select(drive => ReadDrive(drive, version))],
                root.GetProperty("width").GetInt32(),
                root.GetProperty("standardParity").GetInt32(),
                root.GetProperty("reducedRedundancyParity").GetInt32(),
                DecodeTable(root.GetProperty("partitions").GetBytesFromBase64()))
            {
                LeastVersion = least,
                IsNew = root.TryGetProperty("isNew", out JsonElement isNew) && isNew.GetBoolean(),
                Voters = version > FirstVersion ? ReadVoters(root.GetProperty("voters")) : null,
                FormerVoters = root.TryGetProperty("formerVoters", out JsonElement former) ? ReadVoters(former) : [],
                Progress = version > FirstVersion ? ReadProgress(root, version) : LayoutProgress.None,
                Former = ReadFormer(root),
            };
        }
        catch (Exception damage) when (damage is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or ArgumentException)
        {
            throw new InvalidDataException("The layout on this drive is damaged: " + damage.Message, damage);
        }
    }

    private static int VersionOf(StoreLayout layout)
    {
        if (layout.Progress.CodeEpoch > 0)
        {
            return FormatVersion;
        }

        if (layout.LeastVersion > 0)
        {
            return VersionWithRequirement;
        }

        return NeedsProgress(layout) ? VersionWithProgress : FirstVersion;
    }

    private static bool NeedsProgress(StoreLayout layout) =>
        !layout.Progress.Equals(LayoutProgress.None)
        || layout.FormerVoters.Count > 0
        || layout.Drives.Any(drive => drive.Duty != LayoutDuty.Active);

    private static LayoutDrive ReadDrive(JsonElement drive, int version) => new(
        new DriveId(drive.GetProperty("id").GetGuid()),
        drive.GetProperty("node").GetString()!,
        drive.GetProperty("zone").GetString()!,
        drive.GetProperty("weight").GetInt32(),
        version > FirstVersion ? (LayoutDuty)drive.GetProperty("duty").GetInt32() : LayoutDuty.Active);

    private static void WriteFormer(Utf8JsonWriter json, IReadOnlyList<FormerDrive> drives)
    {
        if (drives.Count == 0)
        {
            return;
        }

        json.WriteStartArray("former");
        foreach (FormerDrive drive in drives)
        {
            json.WriteStartArray();
            json.WriteStringValue(drive.Id.Value);
            json.WriteNumberValue(drive.Index);
            if (drive.IsRetired)
            {
                json.WriteBooleanValue(true);
            }

            json.WriteEndArray();
        }

        json.WriteEndArray();
    }

    private static void WriteVoters(Utf8JsonWriter json, string name, IReadOnlyList<string> voters)
    {
        json.WriteStartArray(name);
        foreach (string voter in voters)
        {
            json.WriteStringValue(voter);
        }

        json.WriteEndArray();
    }

    private static FormerDrive[] ReadFormer(JsonElement root) =>
        root.TryGetProperty("former", out JsonElement former)
            ? [.. former.EnumerateArray().Select(ReadFormerDrive)]
            : [];

    private static FormerDrive ReadFormerDrive(JsonElement row) =>
        new(new DriveId(row[0].GetGuid()), row[1].GetInt32(), row.GetArrayLength() > 2 && row[2].GetBoolean());

    private static string[] ReadVoters(JsonElement voters) =>
        [.. voters.EnumerateArray().Select(voter => voter.GetString()!)];

    private static void WriteProgress(Utf8JsonWriter json, LayoutProgress progress)
    {
        json.WriteNumber("floor", progress.Floor);
        json.WriteBoolean("isStopped", progress.IsStopped);
        if (progress.IsCodeFixed)
        {
            json.WriteBoolean("isCodeFixed", true);
        }

        json.WriteBase64String("target", EncodeTable(progress.Target.Span));
        json.WriteStartArray("joint");
        foreach ((int index, JointPosition joint) in progress.Joints)
        {
            WriteNumbers(json, index, joint.Arriving, joint.Since);
        }

        json.WriteEndArray();
        json.WriteStartArray("leftovers");
        foreach (Leftover left in progress.Leftovers)
        {
            WriteNumbers(json, left.Drive, left.Partition, left.Since);
        }

        json.WriteEndArray();
    }

    private static void WriteNumbers(Utf8JsonWriter json, int first, int second, long third)
    {
        json.WriteStartArray();
        json.WriteNumberValue(first);
        json.WriteNumberValue(second);
        json.WriteNumberValue(third);
        json.WriteEndArray();
    }

    private static LayoutProgress ReadProgress(JsonElement root, int version) => new()
    {
        // Format 2 was written for no other reason.
        HasBegun = version == VersionWithProgress || root.GetProperty("hasBegun").GetBoolean(),
        Floor = root.GetProperty("floor").GetInt64(),
        IsStopped = root.GetProperty("isStopped").GetBoolean(),
        IsCodeFixed = root.TryGetProperty("isCodeFixed", out JsonElement isFixed) && isFixed.GetBoolean(),
        CodeEpoch = version > VersionWithRequirement ? root.GetProperty("codeEpoch").GetInt64() : 0,
        CodeChange = version > VersionWithRequirement ? CodeChangeCodec.Read(root) : null,
        Target = DecodeTable(root.GetProperty("target").GetBytesFromBase64()),
        Joints = root.GetProperty("joint").EnumerateArray().ToImmutableSortedDictionary(
            row => row[0].GetInt32(), row => new JointPosition(row[1].GetInt32(), row[2].GetInt64())),
        Leftovers = [.. root.GetProperty("leftovers").EnumerateArray().Select(
            row => new Leftover(row[0].GetInt32(), row[1].GetInt32(), row[2].GetInt64()))],
    };

    private static byte[] EncodeTable(ReadOnlySpan<ushort> table)
    {
        byte[] bytes = new byte[table.Length * sizeof(ushort)];
        for (int index = 0; index < table.Length; index++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(index * sizeof(ushort)), table[index]);
        }

        return bytes;
    }

    private static ushort[] DecodeTable(byte[] bytes)
    {
        ushort[] table = new ushort[bytes.Length / sizeof(ushort)];
        for (int index = 0; index < table.Length; index++)
        {
            table[index] = BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(index * sizeof(ushort)));
        }

        return table;
    }
}
