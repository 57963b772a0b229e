using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.Membership.Messages;

/// <summary>Builds a message from a header and as many updates as fit within a size limit.</summary>
internal sealed class MessageBuilder
{
    private readonly byte[] _message = new byte[MembershipLimits.MaxMessageBytes];
    private readonly byte[] _update = new byte[UpdateCodec.MaxBytes];
    private int _length;

    /// <summary>Begins a new message and discards the previous one.</summary>
    public void Begin(Message header)
    {
        var writer = new ByteWriter(_message);
        MessageCodec.Write(ref writer, header);
        _length = writer.Length;
    }

    /// <summary>Appends an update if it fits.</summary>
    /// <param name="update">The update about one member.</param>
    /// <param name="limitBytes">The maximum size of the whole message.</param>
    public bool TryAdd(MemberUpdate update, int limitBytes)
    {
        var writer = new ByteWriter(_update);
        UpdateCodec.Write(ref writer, update);
        if (_length + writer.Length > limitBytes)
        {
            return false;
        }

        writer.Written.CopyTo(_message.AsSpan(_length));
        _length += writer.Length;
        return true;
    }

    /// <summary>Returns a copy of the message.</summary>
    public byte[] Detach() => _message.AsSpan(0, _length).ToArray();
}
