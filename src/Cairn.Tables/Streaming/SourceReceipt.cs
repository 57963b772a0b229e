namespace Cairn.Tables.Streaming;

/// <param name="Message">What was done.</param>
/// <param name="Warnings">What suggests that the source will not do what the user wants.</param>
/// <param name="Preview">The result of a dry run, or null.</param>
public sealed record SourceReceipt(string Message, IReadOnlyList<string> Warnings, SourcePreview? Preview = null);
