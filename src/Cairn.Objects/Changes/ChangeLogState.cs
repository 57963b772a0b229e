using System.Text.Json;

namespace Cairn.Objects.Changes;

/// <summary>The document about the change log: who follows it, and how much of it is gone.</summary>
/// <remarks>Without followers nothing is noted.</remarks>
/// <param name="Format">Of the document.</param>
/// <param name="Trimmed">Segments up to this number are removed, or may be at any time. Never falls.</param>
/// <param name="Removed">Segments up to this number are removed. Never falls, and is never above Trimmed.</param>
/// <param name="Followers">By name.</param>
internal sealed record ChangeLogState(int Format, long Trimmed, long Removed, IReadOnlyList<ChangeFollower> Followers)
{
    private const int Known = 1;

    public static ChangeLogState Empty { get; } = new(Known, 0, 0, []);

    /// <exception cref="InvalidDataException">Written by a newer release, or malformed.</exception>
    public static ChangeLogState Decode(ReadOnlyMemory<byte> content)
    {
        try
        {
            ChangeLogState? state = JsonSerializer.Deserialize(content.Span, ChangeLogJson.Default.ChangeLogState);
            return state is { Format: Known, Followers: not null }
                ? state
                : throw new InvalidDataException("The change log's state document was written by a newer release.");
        }
        catch (JsonException malformed)
        {
            throw new InvalidDataException("The change log's state document is malformed.", malformed);
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ChangeLogJson.Default.ChangeLogState);

    public ChangeFollower? Find(string name) => Followers.FirstOrDefault(follower => follower.Name == name);

    /// <summary>With the follower in the place of the one of that name.</summary>
    public ChangeLogState With(ChangeFollower follower) => this with
    {
        Followers =
        [
            .. Followers.Where(other => other.Name != follower.Name).Append(follower)
                .OrderBy(other => other.Name, StringComparer.Ordinal),
        ],
    };

    /// <summary>With everything trimmed that no follower needs.</summary>
    /// <param name="end">The last segment that is known; without followers all up to it goes.</param>
    public ChangeLogState Trim(long end) => this with
    {
        Trimmed = Math.Max(Trimmed, Followers.Count == 0 ? end : Followers.Min(follower => follower.Position)),
    };
}
