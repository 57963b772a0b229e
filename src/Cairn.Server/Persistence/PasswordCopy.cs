using Cairn.Drives.Mounting;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Keeps a generated root credential on the drives if its file would be lost with the container.</summary>
/// <remarks>
/// Invariants: a configured password is never copied, and neither is a credentials file that the operator provides.
/// See: docs/design/secrets-at-rest.md.
/// </remarks>
internal sealed class PasswordCopy(ServerModel model, IEnumerable<string> drives, ILogger logger)
{
    private readonly SecretCopies _copies =
        SecretCopies.OnDrives(model.Container is null ? [] : drives, ".cairn-credentials", TimeProvider.System);

    private string[] _found = [];

    /// <summary>Whether the drives should hold the present credential.</summary>
    public bool IsWanted { get; private set; }

    public bool HasWork => IsWanted || (_found.Length > 0 && !WouldBeLost);

    private bool WouldBeLost { get; } =
        model.RootCredential is null && model.Container?.IsPersistent(model.CredentialsFile) == false;

    /// <summary>Gives a new container the credentials file of its predecessor.</summary>
    public static async Task RestoreAsync(ServerModel model, ILogger logger)
    {
        // A start that failed may have generated a credential while it could not read the drives.
        if (model is { RootCredential: null, Container: not null } && !CredentialsFile.WasShown(model.CredentialsFile))
        {
            string[] paths = [.. model.Topology.AsGiven.Select(drive => drive.Path)];
            PasswordCopy copy = new(model, paths.Concat(paths.Select(NestedDrive.PathIn)), logger);
            string[] texts = await copy._copies.ReadAsync(file => PersistenceLog.SavedSecretDamaged(logger, file));
            if (Parse(texts).FirstOrDefault() is { } saved
                && saved != CredentialsFile.ReadOrGenerate(model.CredentialsFile).Credential)
            {
                CredentialsFile.Write(model.CredentialsFile, saved, note: "");
                PersistenceLog.PasswordRestored(logger);
            }
        }
    }

    /// <summary>Writes the first copy if one is wanted, and returns the passwords that were generated earlier.</summary>
    public async Task<string[]> OpenAsync(RootCredential root)
    {
        _found = await _copies.ReadAsync();
        IsWanted = WouldBeLost && !model.IsCredentialsFileGiven
            && (_found.Length > 0 || model.Backup.RestoreFrom is not null || !CredentialsFile.WasShown(model.CredentialsFile));
        if (IsWanted && (Parse(_found).Any() || await _copies.TryPutAsync(CredentialsFile.Format(root))))
        {
            PersistenceLog.PasswordOnDrives(logger, Path.GetDirectoryName(model.CredentialsFile)!);
        }
        else if (WouldBeLost)
        {
            PersistenceLog.PasswordNotKept(logger, model.CredentialsFile);
        }

        SecretCopies file = new(model.Container is null ? [] : [model.CredentialsFile], TimeProvider.System);
        return [.. Parse([.. _found, .. await file.ReadAsync()]).Select(saved => saved.Password).Except([root.Password])];
    }

    /// <summary>Updates or removes the copies. Call it only when no secret needs an earlier password.</summary>
    /// <exception cref="IOException">The copies could not be changed.</exception>
    public async Task SettleAsync(RootCredential root)
    {
        if (IsWanted && !await _copies.TryPutAsync(CredentialsFile.Format(root)))
        {
            throw new IOException("No drive accepts the copy of the generated root password. Check the drives.");
        }

        if (!IsWanted && HasWork)
        {
            if (!await _copies.TryDeleteAsync())
            {
                throw new IOException("The generated root password cannot be removed from a drive. Check the drives.");
            }

            _found = [];
            PersistenceLog.PasswordRemoved(logger);
        }
    }

    private static IEnumerable<RootCredential> Parse(string[] texts) =>
        texts.Select(text => CredentialsFile.Parse(text.Split('\n'))).OfType<RootCredential>();
}
