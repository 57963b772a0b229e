namespace Cairn.Migration.Sources;

/// <summary>A part of a multipart object, with the number and the size in bytes that the client uploaded.</summary>
public readonly record struct SourcePart(int Number, long Size);
