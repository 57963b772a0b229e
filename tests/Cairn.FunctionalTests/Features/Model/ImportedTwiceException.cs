namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Ends a seed in which the sites keep a version twice after a wrong clock. The model cannot follow the new ID.</summary>
/// <remarks>See: docs/design/clocks.md.</remarks>
internal sealed class ImportedTwiceException(string message) : Exception(message);
