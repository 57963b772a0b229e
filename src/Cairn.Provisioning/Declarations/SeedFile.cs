namespace Cairn.Provisioning.Declarations;

/// <summary>A file of a seed folder.</summary>
/// <param name="Path">The path below the folder, with forward slashes.</param>
/// <param name="SizeBytes">The size of the content.</param>
/// <param name="ContentType">The media type, or null if it is unknown.</param>
/// <param name="Open">Opens the content as a seekable stream, which the caller disposes.</param>
public sealed record SeedFile(string Path, long SizeBytes, string? ContentType, Func<Stream> Open);
