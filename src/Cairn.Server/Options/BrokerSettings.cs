using Cairn.Delivery.Brokers;
using Cairn.Http.Calls;
using Cairn.Objects.Events;

namespace Cairn.Server.Options;

/// <summary>The settings of the brokers and databases that receive events.</summary>
internal static class BrokerSettings
{
    private static readonly (BrokerKind Kind, Setting[] Settings)[] Kinds =
        [.. BrokerKinds.All.Select(kind => (kind, kind.Settings.Select(setting => Of(kind, setting)).ToArray()))];

    public static IEnumerable<Setting> All => Kinds.SelectMany(kind => kind.Settings);

    public static IEnumerable<IEventTarget> Read(ServerOptions options, Action<string> refuse) =>
        from of in Kinds
        let start = StartOf(of.Kind)
        from set in options.FindAll(of.Settings)
        let target = of.Kind.Read(
            set.Key,
            set.DistinctBy(pair => pair.Setting).ToDictionary(pair => pair.Setting.Name[start.Length..], pair => pair.Value),
            options[ServerSettings.Region] ?? ApiOptions.DefaultRegion,
            (setting, found) => refuse($"{Setting.Prefix}{start}{setting.Name}{set.Key}: {found}; accepted: {setting.Accepted}"))
        where target is not null
        select target;

    private static string StartOf(BrokerKind kind) => $"NOTIFY_{kind.Variable}_";

    private static Setting Of(BrokerKind kind, BrokerSetting setting)
    {
        string name = StartOf(kind) + setting.Name;
        string target = setting == kind.Settings[0]
            ? $" Receives the events for arn:minio:sqs::_:{kind.Name}. Variables ending in _NAME configure arn:minio:sqs::NAME:{kind.Name}."
            : "";
        return new(name, setting.ValueName, setting.Description + target, setting.Accepted)
        {
            IsRepeatable = true,
            IsSecret = setting.IsSecret,
            Aliases = ["MINIO_" + name, "RUSTFS_" + name],
        };
    }
}
