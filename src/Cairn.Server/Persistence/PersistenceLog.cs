using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

internal static partial class PersistenceLog
{
    [LoggerMessage(9360, LogLevel.Warning, "{Sentence}")]
    public static partial void Volume(ILogger logger, string sentence);

    [LoggerMessage(9361, LogLevel.Warning, "The generated root password would be lost with this container, so the drives "
        + "hold a copy. Anyone who can read a drive can sign in as root. To avoid that, set CAIRN_ROOT_USER and "
        + "CAIRN_ROOT_PASSWORD, or mount a named volume at {Folder}.")]
    public static partial void PasswordOnDrives(ILogger logger, string folder);

    [LoggerMessage(9362, LogLevel.Warning, "The root password in {File} is lost with this container, and the "
        + "users' keys depend on it. Unless each container gets that file, save it, and set "
        + "CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD to its values.")]
    public static partial void PasswordNotKept(ILogger logger, string file);

    [LoggerMessage(9363, LogLevel.Warning, "The drives hold a spare key, so that users keep their access when the root "
        + "password changes. Anyone who can read a drive can decrypt the users' secret keys. To avoid that, mount a "
        + "named volume at {Folder}, or set CAIRN_SPARE_KEY=off.")]
    public static partial void SpareKeyOnDrives(ILogger logger, string folder);

    [LoggerMessage(9364, LogLevel.Warning, "The spare key cannot be saved in {Place}. Check the permissions and the free "
        + "space, and restart the node. Until then, a change of the root password needs CAIRN_ROOT_PASSWORD_OLD.")]
    public static partial void SpareKeyNotSaved(ILogger logger, string place);

    [LoggerMessage(9365, LogLevel.Information, "Removed the copy of the generated root password from the drives")]
    public static partial void PasswordRemoved(ILogger logger);

    [LoggerMessage(9366, LogLevel.Information, "Restored the generated root credential from the drives. To replace it, "
        + "set CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD.")]
    public static partial void PasswordRestored(ILogger logger);
}
