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

    [LoggerMessage(9367, LogLevel.Warning, "{File} was damaged in one bit, and has been repaired. Check its device.")]
    public static partial void SecretRepaired(ILogger logger, string file);

    [LoggerMessage(9368, LogLevel.Warning, "{File} no longer holds the root credential that the node generated. Unless you "
        + "changed or deleted it, it is damaged: restore it from a backup, or set CAIRN_ROOT_USER and "
        + "CAIRN_ROOT_PASSWORD to the previous values, and restart the node.")]
    public static partial void CredentialChanged(ILogger logger, string file);

    [LoggerMessage(9369, LogLevel.Warning, "The saved secret {File} is damaged or missing. If users cannot sign in, "
        + "restore it from a backup, or set CAIRN_ROOT_PASSWORD_OLD to the previous root password, and restart the node.")]
    public static partial void SavedSecretDamaged(ILogger logger, string file);

    [LoggerMessage(9370, LogLevel.Warning, "The master key file {File} does not match its checksum. Unless you changed or "
        + "deleted it, it is damaged: restore it from a backup.")]
    public static partial void MasterKeysChanged(ILogger logger, string file);
}
