namespace Cairn.Tables.Schemas;

/// <param name="Action">
/// add (with Type), drop, rename (with NewName), widen (with Type), move (behind After; null: to the front) or make_optional.
/// </param>
/// <param name="Column">The column's name.</param>
/// <param name="Type">As in a declaration.</param>
/// <param name="NewName">For rename.</param>
/// <param name="After">For move.</param>
public sealed record SchemaChange(string Action, string Column, string? Type = null, string? NewName = null, string? After = null);
