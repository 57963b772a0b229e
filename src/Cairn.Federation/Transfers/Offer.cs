using Cairn.Objects.Sites;

namespace Cairn.Federation.Transfers;

/// <summary>The states in one response of another site.</summary>
/// <param name="States">Those that can be decoded.</param>
/// <param name="Unreadable">The versions whose states that site cannot read, or this one cannot decode.</param>
/// <param name="Drops">As in MergeRequest.</param>
/// <param name="Since">None of these changes is older than this time.</param>
internal sealed record Offer(IReadOnlyList<SlotState> States, IReadOnlyList<SlotName> Unreadable, long Drops, DateTimeOffset Since)
{
    /// <summary>Decodes a response. A state that cannot be decoded fails alone.</summary>
    /// <exception cref="InvalidDataException">Not even the name of a state can be read, so nothing could stand for it.</exception>
    public static Offer Read(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, IReadOnlyList<SlotName>? unreadable, long drops, DateTimeOffset since)
    {
        List<SlotState> states = [];
        List<SlotName> names = [.. (unreadable ?? []).Where(SlotCodec.IsPossible)];
        foreach (ReadOnlyMemory<byte> run in runs)
        {
            try
            {
                states.Add(SlotCodec.Decode(run.Span));
            }
            catch (InvalidDataException) when (SlotCodec.FindName(run.Span) is { } name)
            {
                names.Add(name);
            }
        }

        return new Offer(states, names, drops, since);
    }
}
