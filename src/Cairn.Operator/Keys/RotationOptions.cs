using System.Globalization;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Keys;

/// <summary>The field spec.rotation of an AccessKey.</summary>
/// <param name="Every">The age at which a key is replaced, or null to keep it.</param>
/// <param name="Overlap">How long a replaced key keeps working.</param>
/// <param name="Revision">A number that the user changes to replace the key at once.</param>
internal sealed record RotationOptions(string? Every = null, string Overlap = "24h", long Revision = 0)
{
    // Each rotation rewrites the document that holds all identities of the store.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(1);

    public (TimeSpan Every, TimeSpan Overlap) Parse()
    {
        TimeSpan every = Every is null ? TimeSpan.MaxValue : ParseDuration(Every, "every");
        TimeSpan overlap = ParseDuration(Overlap, "overlap");
        return every >= MinInterval && every >= overlap
            ? (every, overlap)
            : throw ResourceException.Invalid("spec.rotation.every", $"Expected at least 1m, and at least the overlap of {Overlap}.");
    }

    private static TimeSpan ParseDuration(string text, string field)
    {
        long unitSeconds = text.LastOrDefault() switch { 's' => 1, 'm' => 60, 'h' => 3600, 'd' => 86_400, _ => 0 };
        return unitSeconds > 0 && text.Length <= 6
            && int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            ? TimeSpan.FromSeconds(count * unitSeconds)
            : throw ResourceException.Invalid($"spec.rotation.{field}", "Expected up to five digits and a unit, such as 15m, 12h or 30d.");
    }
}
