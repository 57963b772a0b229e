using System.Globalization;

namespace Cairn.Objects.Encryption;

/// <summary>What a rotation of master keys does.</summary>
/// <param name="Begun">Tells it from others.</param>
/// <param name="Target">The master key that data keys are encrypted with afterwards.</param>
/// <param name="From">Only data keys under this master key; null: all.</param>
public sealed record RotationPlan(DateTimeOffset Begun, string Target, string? From)
{
    /// <summary>Whether the rotation is about data keys under a master key.</summary>
    public bool Replaces(string masterKey) => masterKey != Target && (From is null || masterKey == From);

    /// <summary>Whether the rotation replaces keys of this name that differ from the target.</summary>
    public bool ReplacesNamesake(string masterKey) => masterKey == Target && From is null;

    /// <summary>The name of its pass. No name of a master key has a space.</summary>
    public override string ToString() =>
        string.Join(' ', new[] { Begun.ToString("O", CultureInfo.InvariantCulture), Target, From }.OfType<string>());

    public static RotationPlan Parse(string run)
    {
        ArgumentNullException.ThrowIfNull(run);
        string[] parts = run.Split(' ');
        return new RotationPlan(
            DateTimeOffset.ParseExact(parts[0], "O", CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind),
            parts[1],
            parts.Length > 2 ? parts[2] : null);
    }
}
