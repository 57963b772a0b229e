namespace Cairn.Cluster.Transport;

/// <summary>The response to a call. The receiver must dispose it, and must not use its payload afterwards.</summary>
public readonly struct CallReply : IDisposable, IEquatable<CallReply>
{
    private readonly Frame? _frame;

    private CallReply(CallStatus status, Frame? frame)
    {
        Status = status;
        _frame = frame;
    }

    public CallStatus Status { get; }

    public bool IsOk => Status == CallStatus.Ok;

    /// <summary>Empty unless the status is Ok.</summary>
    public ReadOnlyMemory<byte> Payload => _frame?.Payload ?? default;

    /// <summary>Creates a successful response from the frame's payload. Takes ownership of the frame.</summary>
    public static CallReply Of(Frame answer) => new(CallStatus.Ok, answer);

    /// <summary>Creates a response that has only a status.</summary>
    public static CallReply Of(CallStatus status) => new(status, null);

    /// <summary>Returns the frame to send, and transfers its ownership to the caller.</summary>
    internal Frame TakeFrame(ulong call)
    {
        Frame frame = _frame ?? Frame.Rent(FrameKind.Response);
        frame.Answer(call, Status);
        return frame;
    }

    public void Dispose() => _frame?.Dispose();

    public bool Equals(CallReply other) => Status == other.Status && ReferenceEquals(_frame, other._frame);

    public override bool Equals(object? obj) => obj is CallReply other && Equals(other);

    public override int GetHashCode() => (int)Status;

    public static bool operator ==(CallReply left, CallReply right) => left.Equals(right);

    public static bool operator !=(CallReply left, CallReply right) => !left.Equals(right);
}
