using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Compares the node's secrets with their checksums when it starts.</summary>
/// <remarks>
/// Rules: users may edit these files, so a change is reported once, removes the checksum, and does not stop the start.
/// A file without a checksum gets one that only detects changes, unless the operator has named the file.
/// </remarks>
internal static class SecretCheck
{
    /// <inheritdoc cref="CredentialsFile.ReadOrGenerate"/>
    public static (RootCredential Credential, bool IsNew) ReadRoot(string path, bool isGiven, ILogger logger)
    {
        SecretState state = Check(path, logger);
        if (state == SecretState.Changed)
        {
            PersistenceLog.CredentialChanged(logger, path);
        }

        bool exists = PathStatus.IsFile(path);
        (RootCredential Credential, bool IsNew) root = CredentialsFile.ReadOrGenerate(path);
        if (exists)
        {
            UpdateChecksum(path, state, mayAdd: !isGiven && root.Credential.LooksGenerated);
        }

        return root;
    }

    /// <summary>The fingerprints in the store also reveal damage to a key that is in use, at every start.</summary>
    public static void CheckMasterKeys(string path, bool isGiven, ILogger logger)
    {
        try
        {
            SecretState state = Check(path, logger);
            if (state == SecretState.Changed)
            {
                PersistenceLog.MasterKeysChanged(logger, path);
            }

            UpdateChecksum(path, state, mayAdd: !isGiven && PathStatus.IsFile(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The node starts without master keys, and reports the problem when it reads them.
        }
    }

    private static SecretState Check(string path, ILogger logger)
    {
        SecretState state = SecretFile.Check(path);
        if (state == SecretState.Repaired)
        {
            PersistenceLog.SecretRepaired(logger, path);
        }

        return state;
    }

    private static void UpdateChecksum(string path, SecretState state, bool mayAdd)
    {
        if (state == SecretState.Changed)
        {
            SecretFile.TryDeleteChecksum(path);
        }
        else if (state == SecretState.Unchecked && mayAdd)
        {
            SecretFile.TryPutChecksum(path, isKnownRight: false);
        }
    }
}
