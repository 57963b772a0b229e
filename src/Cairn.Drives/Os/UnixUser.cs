using System.Globalization;

namespace Cairn.Drives.Os;

/// <summary>A user and a group of the operating system, by their numbers.</summary>
public readonly record struct UnixUser(uint Id, uint Group)
{
    public bool IsRoot => Id == 0;

    /// <summary>Parses UID:GID, or a single number that stands for both. Returns null for any other text.</summary>
    public static UnixUser? TryParse(string text)
    {
        string[] parts = text.Split(':', 2);
        return ParseId(parts[0]) is { } id && ParseId(parts[^1]) is { } group ? new UnixUser(id, group) : null;
    }

    public override string ToString() => $"{Id}:{Group}";

    // System calls take the highest number to mean "unchanged".
    private static uint? ParseId(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint id) && id != uint.MaxValue
            ? id
            : null;
}
