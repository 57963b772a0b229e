namespace Cairn.Tables;

/// <summary>A file that a plan names was removed in the meantime, or is lost.</summary>
public sealed class FileGoneException(string key) : Exception($"The object {key} is not in the store.");
