using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.RemoteDrives;

/// <summary>The response of a remote drive, with its header already decoded.</summary>
internal readonly struct DriveReply : IDisposable
{
    private readonly CallReply _reply;

    public DriveReply(DriveFault fault) => Fault = fault;

    private DriveReply(CallReply reply, DriveFault fault, DriveState state)
    {
        _reply = reply;
        Fault = fault;
        State = state;
    }

    /// <summary>Decodes the body of a response.</summary>
    public delegate T BodyReader<T>(ref ByteReader reader);

    public DriveFault Fault { get; }

    /// <summary>The state of the drive, or null if the response does not include it.</summary>
    public DriveState? State { get; }

    /// <summary>The bytes that follow the header. They are valid until the response is disposed.</summary>
    public ReadOnlyMemory<byte> Body => _reply.Payload[DriveReplyCodec.HeaderSize..];

    /// <summary>Decodes the header of a response, and takes ownership of the response.</summary>
    public static DriveReply Of(CallReply reply)
    {
        if (!reply.IsOk)
        {
            return new DriveReply(FaultOf(reply.Status));
        }

        if (reply.Payload.Length < DriveReplyCodec.HeaderSize)
        {
            reply.Dispose();
            return new DriveReply(DriveFault.Io);
        }

        ByteReader reader = MessageFormat.Reader(reply.Payload);
        (DriveFault fault, DriveState state) = DriveReplyCodec.ReadHeader(ref reader);
        return new DriveReply(reply, fault, state);
    }

    /// <summary>Decodes a body whose result keeps no slices of the response's buffer.</summary>
    public DriveResult<T> Read<T>(BodyReader<T> read) => Fault == DriveFault.None ? Read(read, Body) : Fault;

    /// <summary>Decodes a copy of the body, so that the caller can keep slices of it.</summary>
    public DriveResult<T> ReadCopy<T>(BodyReader<T> read) => Fault == DriveFault.None ? Read(read, Body.ToArray()) : Fault;

    public void Dispose() => _reply.Dispose();

    // A malformed response becomes an I/O fault, because it does not show whether the operation took effect.
    private static DriveResult<T> Read<T>(BodyReader<T> read, ReadOnlyMemory<byte> body)
    {
        try
        {
            ByteReader reader = MessageFormat.Reader(body);
            T value = read(ref reader);
            reader.End();
            return new DriveResult<T>(DriveFault.None, value);
        }
        catch (MessageFormatException)
        {
            return DriveFault.Io;
        }
    }

    private static DriveFault FaultOf(CallStatus status) => status switch
    {
        CallStatus.Busy => DriveFault.Busy,
        CallStatus.Lost => DriveFault.Offline,
        _ => DriveFault.Io,
    };
}
