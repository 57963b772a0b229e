namespace Cairn.Tables.Engine;

/// <summary>Receives the rows of a RETURNING clause before the change is committed.</summary>
/// <param name="ReceiveAsync">
/// Takes ownership of the rows, even if it throws. If it throws, nothing is committed. It is called again if the
/// statement starts over,
/// and only the rows of the last call of a successful statement are valid.
/// </param>
public sealed record ReturningSink(Func<QueryOutput, CancellationToken, Task> ReceiveAsync)
{
    /// <summary>A statement that would return more rows fails.</summary>
    public long MaxRows { get; init; } = long.MaxValue;
}
