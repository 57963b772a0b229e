namespace Cairn.Tables.Engine;

/// <summary>Both ends of a CSV object, decompressed.</summary>
/// <param name="Address">Names the object in errors.</param>
/// <param name="Head">Its first bytes.</param>
/// <param name="Tail">Its last bytes.</param>
/// <param name="IsComplete">Head is the whole content.</param>
public sealed record CsvSample(string Address, byte[] Head, byte[] Tail, bool IsComplete);
