namespace Cairn.Tables.Schemas;

/// <param name="Action">
/// add (with Type), drop, rename (with NewName), widen (with Type), move (behind After; null: to the front) or make_optional.
/// </param>
/// <param name="Column">The column's name.</param>
/// <param name="Type">As in a declaration.</param>
/// <param name="NewName">For rename.</param>
/// <param name="After">For move.</param>
public sealed record SchemaChange(
    string Action, string Column, string? Type = null, string? NewName = null, string? After = null)
{
    /// <summary>The meaning of Type, if the change comes from SQL.</summary>
    internal DeclaredType? SqlType { get; init; }

    /// <summary>The expression for the action set_default, which only SQL has.</summary>
    internal string? Default { get; init; }

    /// <summary>A new name is used as it is, and not cleaned like the key of a payload.</summary>
    internal bool KeepsName { get; init; }
}
