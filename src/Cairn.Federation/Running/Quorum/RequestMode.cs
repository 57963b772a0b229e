namespace Cairn.Federation.Running.Quorum;

/// <summary>The mode that a request asks for, for all writes that are made while it is served.</summary>
/// <remarks>A request can ask for more than its bucket's mode, never for less: that one is the operator's promise to all readers.</remarks>
public static class RequestMode
{
    private static readonly AsyncLocal<ReplicationMode> Asked = new();

    /// <summary>Holds for the caller and for what it awaits, until it returns.</summary>
    public static ReplicationMode Least
    {
        get => Asked.Value;
        set => Asked.Value = value;
    }
}
