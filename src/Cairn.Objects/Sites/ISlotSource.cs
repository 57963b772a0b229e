namespace Cairn.Objects.Sites;

/// <summary>The site that a state came from.</summary>
/// <remarks>Failure: IOException where it cannot be reached.</remarks>
public interface ISlotSource
{
    ulong Site { get; }

    /// <summary>Asks for the state as it is now.</summary>
    ValueTask<SlotState> ReadStateAsync(SlotName name, CancellationToken cancellationToken);

    /// <returns>Null: the site holds the write no longer.</returns>
    ValueTask<ReadOnlyMemory<byte>?> ReadBytesAsync(SlotName name, PieceRange range, CancellationToken cancellationToken);
}
