namespace Cairn.Client.Admin.Sites;

/// <summary>This site compares itself with all others, and they with it.</summary>
/// <param name="Unreached">Sites that could not be asked to do their half.</param>
public sealed record RepairReceipt(IReadOnlyList<string> Unreached);
