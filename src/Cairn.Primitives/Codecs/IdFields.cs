using Cairn.Primitives.Ids;

namespace Cairn.Primitives.Codecs;

/// <summary>Reads and writes the IDs that have the same encoding in every format.</summary>
public static class IdFields
{
    public static Ballot Ballot(this ref ByteReader reader) => Ids.Ballot.Read(reader.Raw(Ids.Ballot.Size));

    public static void Ballot(this ref ByteWriter writer, Ballot value)
    {
        value.Write(writer.Reserve(Ids.Ballot.Size));
        writer.Advance(Ids.Ballot.Size);
    }

    public static DataId DataId(this ref ByteReader reader) => Ids.DataId.Read(reader.Raw(Ids.DataId.Size));

    public static void DataId(this ref ByteWriter writer, DataId value)
    {
        value.Write(writer.Reserve(Ids.DataId.Size));
        writer.Advance(Ids.DataId.Size);
    }

    public static NodeId Node(this ref ByteReader reader) => new(reader.Uuid());

    public static void Node(this ref ByteWriter writer, NodeId value) => writer.Uuid(value.Value);
}
