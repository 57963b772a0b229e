namespace Cairn.Client.Admin;

/// <summary>Where and how often the store backs itself up.</summary>
/// <param name="Target">The directory or URL, without credentials.</param>
/// <param name="EverySeconds">The interval between runs.</param>
/// <param name="KeepSeconds">How long restore points are kept.</param>
/// <param name="VerifyEverySeconds">The interval between verifications.</param>
public sealed record BackupScheduleReport(string Target, double EverySeconds, double KeepSeconds, double VerifyEverySeconds);
