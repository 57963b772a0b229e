using Cairn.Cluster.Agreement;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Objects.Documents;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>The messages of ServiceNumbers.Layout. On the wire: never renumber.</summary>
internal static class FormationMessages
{
    /// <summary>Nothing -> description.</summary>
    public const byte Describe = 1;

    /// <summary>Agreement request -> agreement reply, both as AgreementCodec has them.</summary>
    public const byte Agree = 2;

    /// <summary>A record that has changed -> nothing, once it is forgotten. A bucket by its name, a document by / and its name.</summary>
    public const byte Forget = 3;

    /// <summary>Nothing -> names of the nodes that vote on the layout.</summary>
    public const byte Voters = 4;

    /// <summary>Description of a node that would like to be part of the store -> nothing.</summary>
    public const byte Introduce = 5;

    /// <summary>The newest epoch that the caller knows -> how far the node has come with the layout.</summary>
    public const byte Standing = 6;

    /// <summary>The same as Agree, but the document in the reply has no content.</summary>
    public const byte PeekVersion = 7;

    /// <summary>A report of marks -> a report of marks.</summary>
    public const byte Marks = 8;

    /// <summary>Nothing -> the node's history. It needs ProtocolRange.WithRecovery.</summary>
    public const byte History = 9;

    private const int MaxNameBytes = 8192;
    private const int MaxRecordBytes = 1 + DocumentCatalog.MostNameBytes;

    public static Frame EncodeDescription(NodeDescription description, byte version)
    {
        Frame frame = Frame.Rent(FrameKind.Response);
        Write(frame, description, version);
        return frame;
    }

    public static Frame EncodeIntroduction(NodeDescription description, byte version)
    {
        Frame frame = Frame.To(ServiceNumbers.Layout, Introduce);
        Write(frame, description, version);
        return frame;
    }

    private static void Write(Frame frame, NodeDescription description, byte version)
    {
        ByteWriter writer = new(frame);
        writer.Text(description.Name);
        writer.Number(description.Arguments.Endpoints.Count);
        foreach (string endpoint in description.Arguments.Endpoints)
        {
            writer.Text(endpoint);
        }

        writer.Number(description.Arguments.Settings.Count);
        foreach ((string name, string value) in description.Arguments.Settings)
        {
            writer.Text(name);
            writer.Text(value);
        }

        writer.Number(description.Drives.Count);
        foreach (DriveId drive in description.Drives)
        {
            writer.Uuid(drive.Value);
        }

        writer.Text(description.Zone);
        writer.Number(description.Usages.Count);
        foreach ((DriveId drive, DriveUsage usage) in description.Usages)
        {
            writer.Uuid(drive.Value);
            writer.Number(usage.TotalBytes);
            writer.Number(usage.FreeBytes);
        }

        // An older node rejects a message with further bytes.
        if (version >= ProtocolRange.WithRecovery)
        {
            var located = description.Usages.Where(drive => drive.Value.Location is not null).ToArray();
            writer.Number(located.Length);
            foreach ((DriveId drive, DriveUsage usage) in located)
            {
                writer.Uuid(drive.Value);
                usage.Location!.Write(ref writer);
            }
        }
    }

    /// <exception cref="MessageFormatException">Not a description.</exception>
    public static NodeDescription DecodeDescription(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        string name = reader.Text(MaxNameBytes);
        string[] endpoints = new string[reader.Count()];
        for (int i = 0; i < endpoints.Length; i++)
        {
            endpoints[i] = reader.Text(MaxNameBytes);
        }

        KeyValuePair<string, string>[] settings = new KeyValuePair<string, string>[reader.Count(2)];
        for (int i = 0; i < settings.Length; i++)
        {
            settings[i] = new KeyValuePair<string, string>(reader.Text(MaxNameBytes), reader.Text(MaxNameBytes));
        }

        DriveId[] drives = new DriveId[reader.Count(16)];
        for (int i = 0; i < drives.Length; i++)
        {
            drives[i] = new DriveId(reader.Uuid());
        }

        NodeDescription description = new(name, new ClusterArguments(endpoints, settings), drives);
        string zone = reader.Text(MaxNameBytes);
        Dictionary<DriveId, DriveUsage> usages = [];
        for (int left = reader.Count(16); left > 0; left--)
        {
            DriveId drive = new(reader.Uuid());
            usages[drive] = new DriveUsage(reader.Number(), reader.Number());
        }

        for (int left = reader.IsAtEnd ? 0 : reader.Count(16); left > 0; left--)
        {
            DriveId drive = new(reader.Uuid());
            usages[drive] = usages.GetValueOrDefault(drive) with { Location = DriveLocation.Read(ref reader) };
        }

        reader.End();
        return description with { Zone = zone, Usages = usages };
    }

    public static Frame EncodeRequest(AgreementRequest request) => Put(
        Frame.To(ServiceNumbers.Layout, Agree), AgreementCodec.Encode(request));

    public static Frame EncodeVersionRequest(AgreementRequest request) => Put(
        Frame.To(ServiceNumbers.Layout, PeekVersion), AgreementCodec.Encode(request));

    public static Frame EncodeReply(AgreementReply reply) =>
        Put(Frame.Rent(FrameKind.Response), AgreementCodec.Encode(reply));

    public static Frame EncodeHistory(NodeHistory history) => Put(Frame.Rent(FrameKind.Response), history.Encode());

    public static Frame EncodeForget(string record)
    {
        Frame frame = Frame.To(ServiceNumbers.Layout, Forget);
        new ByteWriter(frame).Text(record);
        return frame;
    }

    /// <exception cref="MessageFormatException">Not the name of a record.</exception>
    public static string DecodeForget(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        string record = reader.Text(MaxRecordBytes);
        reader.End();
        return record;
    }

    public static Frame EncodeVoters(IReadOnlyList<string> voters)
    {
        Frame frame = Frame.Rent(FrameKind.Response);
        ByteWriter writer = new(frame);
        writer.Number(voters.Count);
        foreach (string voter in voters)
        {
            writer.Text(voter);
        }

        return frame;
    }

    /// <exception cref="MessageFormatException">Not names.</exception>
    public static IReadOnlyList<string> DecodeVoters(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        string[] voters = new string[reader.Count()];
        for (int i = 0; i < voters.Length; i++)
        {
            voters[i] = reader.Text(MaxNameBytes);
        }

        reader.End();
        return voters;
    }

    public static Frame EncodeStandingRequest(long epoch)
    {
        Frame frame = Frame.To(ServiceNumbers.Layout, Standing);
        new ByteWriter(frame).Number(epoch);
        return frame;
    }

    /// <exception cref="MessageFormatException">Not an epoch.</exception>
    public static long DecodeStandingRequest(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        long epoch = reader.Number();
        reader.End();
        return epoch;
    }

    public static Frame EncodeStanding(NodeStanding standing)
    {
        Frame frame = Frame.Rent(FrameKind.Response);
        ByteWriter writer = new(frame);
        writer.Text(standing.Node);
        writer.Number(standing.Epoch);
        writer.Number(standing.Floor);
        writer.Number(standing.Progress.Positions);
        writer.Number(standing.Progress.Objects);
        writer.Number(standing.Progress.Bytes);
        writer.Number((long)standing.Progress.Elapsed.TotalMilliseconds);

        // The counts exist only after a change of the code has begun, and by then every node can read them.
        RecodeCounts recoding = standing.Progress.Recoding;
        if (recoding != default)
        {
            writer.Number(recoding.Objects);
            writer.Number(recoding.Bytes);
            writer.Number(recoding.Lost);
            writer.Text(recoding.WaitsFor ?? "");
        }

        return frame;
    }

    /// <exception cref="MessageFormatException">Not a standing.</exception>
    public static NodeStanding DecodeStanding(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        string node = reader.Text(MaxNameBytes);
        long epoch = reader.Number();
        long floor = reader.Number();
        MoveCounts progress = new(
            reader.Number(), reader.Number(), reader.Number(), TimeSpan.FromMilliseconds(reader.Number()));
        if (!reader.IsAtEnd)
        {
            RecodeCounts recoding = new(
                reader.Number(), reader.Number(), reader.Number(), reader.Text() is { Length: > 0 } text ? text : null);
            progress = progress with { Recoding = recoding };
        }

        reader.End();
        return new NodeStanding(node, epoch, floor, progress);
    }

    public static Frame EncodeMarks(Frame frame, MarkReport report)
    {
        ByteWriter writer = new(frame);
        report.Write(ref writer);
        return frame;
    }

    /// <exception cref="MessageFormatException">Not a report of marks.</exception>
    public static MarkReport DecodeMarks(ReadOnlyMemory<byte> message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        MarkReport report = MarkReport.Read(ref reader);
        reader.End();
        return report;
    }

    private static Frame Put(Frame frame, byte[] bytes)
    {
        new ByteWriter(frame).Raw(bytes);
        return frame;
    }
}
