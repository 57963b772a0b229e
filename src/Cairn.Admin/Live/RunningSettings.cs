using Cairn.Admin.Calls;
using Cairn.Admin.Doctor;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Live;

/// <summary>The settings of this node: those that it was started with, and what an operator has changed since.</summary>
/// <remarks>Changes live in memory, so that flags and variables remain the one place that says how a node starts.</remarks>
internal sealed class RunningSettings(NodeSetup setup, string node)
{
    private const string LevelName = "CAIRN_LOG_LEVEL";

    /// <summary>The settings that can change, with the values that they accept.</summary>
    public static IReadOnlyDictionary<string, string[]> Changeable { get; } =
        new Dictionary<string, string[]> { [LevelName] = RecentLog.Levels[..(int)LogLevel.Critical] };

    public NodeSettings Get() => new(node, [.. setup.Settings.Select(Present).Select(SettingRules.Mask)], setup.Ignored);

    /// <exception cref="MessageFormatException">This release cannot make the change; the node that asks reports it as missing.</exception>
    public NodeSettings Apply(SettingQuestion change)
    {
        int level = Array.IndexOf(Changeable[LevelName], change.Value);
        if (change.Name != LevelName || (change.Value is not null && level < 0))
        {
            throw new MessageFormatException("This node cannot change the setting without a restart.");
        }

        setup.Log.ChangedLevel = level < 0 ? null : (LogLevel)level;
        return Get();
    }

    private SettingReport Present(SettingReport setting) => setting.Name == LevelName && setup.Log.ChangedLevel is { } level
        ? setting with { Value = RecentLog.Levels[(int)level], Origin = "changed", Source = null }
        : setting;
}
