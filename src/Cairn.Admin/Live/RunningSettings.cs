using System.Globalization;
using Cairn.Admin.Calls;
using Cairn.Admin.Doctor;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Live;

/// <summary>The settings of this node: those that it was started with, and what an operator has changed since.</summary>
/// <remarks>Changes live in memory, so that flags and variables remain the one place that says how a node starts.</remarks>
internal sealed class RunningSettings(NodeSetup setup, ShareSetting share, string node)
{
    private const string LevelName = "CAIRN_LOG_LEVEL";
    private const string ShareName = "CAIRN_BACKGROUND_SHARE";

    /// <summary>The settings that can change, with the values that they accept.</summary>
    public static IReadOnlyDictionary<string, string[]> Changeable { get; } = new Dictionary<string, string[]>
    {
        [LevelName] = RecentLog.Levels[..(int)LogLevel.Critical],
        [ShareName] = [.. ShareSetting.Choices],
    };

    public NodeSettings Get() => new(node, [.. setup.Settings.Select(Present).Select(SettingRules.Mask)], setup.Ignored);

    /// <exception cref="MessageFormatException">This release cannot make the change; the node that asks reports it as missing.</exception>
    public NodeSettings Apply(SettingQuestion change)
    {
        if (!Changeable.TryGetValue(change.Name, out string[]? accepted)
            || (change.Value is not null && !accepted.Contains(change.Value)))
        {
            throw new MessageFormatException("This node cannot change the setting without a restart.");
        }

        if (change.Name == ShareName)
        {
            share.Changed = change.Value is null ? null : int.Parse(change.Value, CultureInfo.InvariantCulture);
        }
        else
        {
            setup.Log.ChangedLevel = change.Value is null ? null : (LogLevel)Array.IndexOf(accepted, change.Value);
        }

        return Get();
    }

    private SettingReport Present(SettingReport setting)
    {
        string? changed = setting.Name switch
        {
            LevelName when setup.Log.ChangedLevel is { } level => RecentLog.Levels[(int)level],
            ShareName => share.Changed?.ToString(CultureInfo.InvariantCulture),
            _ => null,
        };
        return changed is null ? setting : setting with { Value = changed, Origin = "changed", Source = null };
    }
}
