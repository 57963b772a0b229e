namespace Cairn.Client.Settings;

/// <summary>The result of translating a policy of MinIO.</summary>
/// <param name="Policy">The policy to store, in UTF-8. It is the original array if nothing had to change.</param>
/// <param name="Notes">A sentence for each change, and for each difference that remains.</param>
public sealed record PolicyTranslation(byte[] Policy, IReadOnlyList<string> Notes)
{
    /// <summary>The notes about what the translated policy still does differently than in MinIO.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>The differences by which the translated policy allows more than in MinIO.</summary>
    public IReadOnlyList<string> Gains { get; init; } = [];
}
