namespace Cairn.Server.Conversion;

/// <summary>A conversion ran to its end, but its report lists problems.</summary>
internal sealed class IncompleteConversionException(string message) : IOException(message);
