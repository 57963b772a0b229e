namespace Cairn.Objects.Events;

/// <summary>Which events of a bucket somebody wants.</summary>
/// <param name="Id">Chosen by its author, and named in each event.</param>
/// <param name="Target">As <see cref="IEventTarget.Name"/>; empty for a listener.</param>
/// <param name="Kinds">At least one.</param>
/// <param name="Prefix">The start of the keys; may be empty. As in MinIO, * stands for any text.</param>
/// <param name="Suffix">The same for their end.</param>
public sealed record EventRule(string Id, string Target, EventKinds Kinds, string Prefix, string Suffix)
{
    internal bool Wants(string key, EventKinds kinds) => (Kinds & kinds) != 0 && Matches(key);

    private bool Matches(ReadOnlySpan<char> key)
    {
        if (!Prefix.Contains('*', StringComparison.Ordinal) && !Suffix.Contains('*', StringComparison.Ordinal))
        {
            return key.StartsWith(Prefix) && key.EndsWith(Suffix);
        }

        string[] pieces = $"{Prefix}*{Suffix}".Split('*');
        if (!key.StartsWith(pieces[0]))
        {
            return false;
        }

        key = key[pieces[0].Length..];
        foreach (string piece in pieces[1..^1])
        {
            int start = key.IndexOf(piece);
            if (start < 0)
            {
                return false;
            }

            key = key[(start + piece.Length)..];
        }

        return key.EndsWith(pieces[^1]);
    }
}
