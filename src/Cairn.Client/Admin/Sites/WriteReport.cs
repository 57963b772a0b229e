namespace Cairn.Client.Admin.Sites;

/// <summary>One write of an object.</summary>
/// <param name="Id">Names it in the conflict log.</param>
/// <param name="Site">Where it was made.</param>
/// <param name="Time">When, by the clock of that site.</param>
/// <param name="Size">Bytes.</param>
/// <param name="Etag">Empty for a delete marker.</param>
public sealed record WriteReport(string Id, string Site, DateTimeOffset Time, long Size, string Etag);
