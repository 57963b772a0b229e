using Cairn.Drives.Os;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Compares the secrets that the node has generated with their checksums when it starts.</summary>
/// <remarks>Failure: users may edit these files, so a change is reported once and does not stop the start.</remarks>
internal static class SecretCheck
{
    /// <inheritdoc cref="CredentialsFile.ReadOrGenerate"/>
    public static (RootCredential Credential, bool IsNew) ReadRoot(string path, ILogger logger)
    {
        SecretState state = Check(path, logger);
        if (state == SecretState.Changed)
        {
            PersistenceLog.CredentialChanged(logger, path);
        }

        (RootCredential Credential, bool IsNew) root = CredentialsFile.ReadOrGenerate(path);
        if (state is SecretState.Changed or SecretState.Unchecked)
        {
            CredentialsFile.PutChecksum(path, root.Credential);
        }

        return root;
    }

    /// <summary>Repairs a flipped bit. The fingerprints in the store reveal any other damage to a key that is in use.</summary>
    public static void CheckMasterKeys(string path, ILogger logger)
    {
        try
        {
            Check(path, logger);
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
}
