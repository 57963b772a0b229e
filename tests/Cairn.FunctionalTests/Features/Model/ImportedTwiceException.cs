namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Ends a seed in which a version is listed twice after a wrong clock. The model cannot tell the copies apart.</summary>
/// <remarks>See: "Dates are wrong" in docs/concepts/limits.md.</remarks>
internal sealed class ImportedTwiceException(string message) : Exception(message);
