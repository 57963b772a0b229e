namespace Cairn.Security.Identities;

/// <summary>The parsed form of a name that <see cref="SourceNames"/> describes.</summary>
/// <param name="Kind">What the source is.</param>
/// <param name="Name">The name of the user, key or role, or the kind of the setting. Other sources have none.</param>
internal readonly record struct SourceName(SourceKind Kind, string Name = "")
{
    public static SourceName Parse(string source) => source.Split('/', 3) switch
    {
        [var user] => new(SourceKind.User, user),
        ["", "key", var accessKey] => new(SourceKind.AccessKey, accessKey),
        ["role", var role] => new(SourceKind.Role, role),
        ["", "account"] => new(SourceKind.Account),
        ["", var setting, _] => new(SourceKind.Setting, setting),
        _ => new(SourceKind.Unrecorded),
    };
}
