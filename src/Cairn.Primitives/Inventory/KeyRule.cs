namespace Cairn.Primitives.Inventory;

/// <summary>Allows or denies one key, or all keys with a prefix.</summary>
public sealed record KeyRule(string Text, bool IsPrefix, bool IsAllowed);
