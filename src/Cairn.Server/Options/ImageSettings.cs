using Cairn.Drives.Os;

namespace Cairn.Server.Options;

/// <summary>The settings that the image for MinIO's Compose files turns on.</summary>
internal static class ImageSettings
{
    public static readonly Setting RunAs = new(
        "RUN_AS",
        "uid:gid",
        "If the node starts as root, it gives new drives to this user and then runs as that user. With drives that "
            + "hold data, it runs as their owner. If a new store cannot work as this user, it warns and stays root.",
        "UID or UID:GID, as numbers");

    public static readonly Setting FolderBuckets = new(
        "FOLDER_BUCKETS",
        "on|off",
        "Whether empty folders in a drive become buckets, each only once.",
        "on, off")
    {
        Default = "off",
    };

    public static ImageModel Read(ServerOptions options, ServerOptionsValidator validator)
    {
        string? text = options[RunAs];
        UnixUser? user = text is null ? null : UnixUser.TryParse(text);
        if (text is not null && user is null)
        {
            validator.Refuse(RunAs, $"'{text}' is not a valid user", null);
        }

        // The node reads these three before it changes its user.
        Setting[] early = [InitSettings.File, ServerSettings.CertificateDirectory, ServerSettings.MasterKeyFile];
        Setting[] paths =
        [
            .. ServerSettings.All.Where(row => row.ValueName is "file" or "directory" && !early.Contains(row)),
        ];
        return new ImageModel
        {
            User = user,
            HasFolderBuckets = validator.IsOn(FolderBuckets),
            Inputs = [.. options.FindAll(paths).SelectMany(target => target).Select(found => found.Value)],
        };
    }
}
