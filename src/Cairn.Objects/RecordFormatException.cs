using Cairn.Drives.Registers;

namespace Cairn.Objects;

/// <summary>A stored record cannot be read: a newer release wrote it, its bytes make no sense, or it is lost.</summary>
/// <remarks>
/// Drives verify checksums before they hand out a record, so nonsense is a defect of this program and not of a disk.
/// </remarks>
public sealed class RecordFormatException(string message) : IOException(message)
{
    /// <summary>The explanation of <see cref="ObjectError.RecordDamaged"/>.</summary>
    public const string Damaged = "A record that this request depends on is damaged: it may have been lost with part of the drive's "
        + "index. You can upload or delete a damaged object. 'cairn admin lost list' shows what is damaged, and how to resolve it.";

    /// <summary>Says why a record could not be read, as a clause for use within a sentence.</summary>
    internal static string Explain(ObjectError error) =>
        error == ObjectError.RecordDamaged ? "its record is damaged; see 'cairn admin lost list'" : "too few drives are responding";

    internal static RecordFormatException Newer(string record, int found, int known) => new(
        $"A {record} record has format {found}; this release reads formats up to {known}. "
        + "A newer release wrote it: run that release, or a newer one.");

    internal static RecordFormatException UnknownField(int number) => new(
        $"This release does not support field {number} of a record, which is required to use the record. A newer release wrote it: "
        + "run that release, or a newer one.");

    internal static RecordFormatException NewerSpace(RegisterSpace space) => new(
        $"This release does not support records of kind '{(char)space}'. A newer release wrote them: run that release, or a newer one.");

    internal static RecordFormatException Malformed(string reason) => new($"A stored record is malformed: {reason}.");
}
