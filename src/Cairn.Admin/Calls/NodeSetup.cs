using Cairn.Admin.Status;
using Cairn.Client.Admin;

namespace Cairn.Admin.Calls;

/// <summary>What only the host knows of a node, for those who look for the cause of a problem.</summary>
/// <param name="Log">The latest entries of its log.</param>
/// <param name="Settings">What it was started with.</param>
/// <param name="Ignored">A sentence for each variable that is set and has no effect.</param>
/// <param name="FindMount">Finds the file system that holds a drive's folder. It may block.</param>
public sealed record NodeSetup(
    RecentLog Log, IReadOnlyList<SettingReport> Settings, IReadOnlyList<string> Ignored, Func<string, DriveMount?> FindMount);
