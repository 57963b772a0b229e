namespace Cairn.Migration.Sources;

/// <summary>A version was replaced or deleted after it was listed.</summary>
internal sealed class SourceChangedException() : Exception("The object keeps changing in the source. Run the migration again.");
