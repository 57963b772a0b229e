namespace Cairn.Migration.Import;

/// <summary>The kind of an entry in an <see cref="ImportReport"/>.</summary>
public enum ImportOutcome
{
    Imported,
    Present,
    Refused,
    Note,
}
