namespace Cairn.Provisioning.Declarations;

/// <summary>Resolves what a declaration refers to. A declaration has no other access to the environment or to files.</summary>
/// <remarks>
/// Secrets and folders are resolved only for items that are being planned, so they can be taken away once --init has used them.
/// Failure: the functions throw an IOException or an UnauthorizedAccessException.
/// </remarks>
/// <param name="FindVariable">Returns the value of a variable, or null if it is not set.</param>
/// <param name="ReadFile">Returns the text of a file, given its path as the declaration spells it.</param>
/// <param name="ListFolder">Lists the files in a folder and its subfolders.</param>
public sealed record DeclarationSources(
    Func<string, string?> FindVariable, Func<string, string> ReadFile, Func<string, IEnumerable<SeedFile>> ListFolder);
