namespace Cairn.Backup.Format;

/// <summary>The settings of a bucket from the run that first saw them, by S3's name for each.</summary>
public sealed record SavedSettings(DateTimeOffset From, Dictionary<string, string> Documents);
