namespace Cairn.Admin.Live;

/// <summary>A question or an answer that says nothing beyond its topic. Later releases may add fields to the empty object.</summary>
internal sealed record NoFields;
