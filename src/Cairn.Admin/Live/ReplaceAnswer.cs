namespace Cairn.Admin.Live;

/// <param name="Refusal">Why the drive was not replaced, or null if it is being rebuilt.</param>
internal sealed record ReplaceAnswer(string? Refusal = null);
