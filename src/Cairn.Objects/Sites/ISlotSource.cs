namespace Cairn.Objects.Sites;

/// <summary>The site that a state came from.</summary>
/// <remarks>Failure: IOException where it cannot be reached.</remarks>
public interface ISlotSource
{
    ulong Site { get; }

    /// <summary>Asks for the state as it is now.</summary>
    ValueTask<SlotState> ReadStateAsync(SlotName name, CancellationToken cancellationToken);

    /// <summary>Fetches runs of one write in their order, and reads ahead.</summary>
    /// <param name="name">The version.</param>
    /// <param name="ranges">The runs.</param>
    /// <param name="size">The size of the whole write.</param>
    /// <param name="cancellationToken">Ends the calls in progress.</param>
    /// <returns>The bytes of each run, or null if the site no longer holds the write.</returns>
    IAsyncEnumerable<ReadOnlyMemory<byte>?> ReadBytesAsync(
        SlotName name, IEnumerable<PieceRange> ranges, long size, CancellationToken cancellationToken);
}
