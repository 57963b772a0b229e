using Cairn.Objects.Sites;

namespace Cairn.Federation.Formats;

/// <summary>What a request or an answer carries.</summary>
/// <param name="Body">Its fields.</param>
/// <param name="Runs">States of versions, or bytes.</param>
internal sealed record Parcel<T>(T Body, IReadOnlyList<ReadOnlyMemory<byte>> Runs)
{
    /// <exception cref="InvalidDataException">Malformed.</exception>
    public IReadOnlyList<SlotState> ReadStates() => [.. Runs.Select(run => SlotCodec.Decode(run.Span))];

    public static implicit operator Parcel<T>(T body) => new(body, []);
}
