using Cairn.Drives.Mounting;
using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Lets a node unlock the users' secret keys with what its predecessor has saved.</summary>
/// <remarks>
/// Steps: (1) before the first request, read the saved secrets and copy a generated password; (2) wait until the
/// present password unlocks every account; (3) only then replace or remove what was saved. A crash therefore leaves
/// a way to unlock each account.
/// </remarks>
internal static class SavedSecrets
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    public static async Task<StoreKeyring> OpenKeyringAsync(
        ServerModel model, RootCredential root, LocalDriveSet drives, ObjectStore store, StoreEnvironment environment,
        ILogger logger)
    {
        string[] paths = [.. drives.Bays.Where(bay => bay.Drive is not null).Select(bay => bay.Name)];
        PasswordCopy password = new(model, paths, logger);
        SpareKeyFile spare = new(model, drives.Deployment.ToString(), paths, logger);
        StoreKeyring keyring = new(root.Password, model.OldRootPassword, environment) // (1)
        {
            SavedPasswords = await password.OpenAsync(root),
            SpareKeys = await spare.OpenAsync(),
            SaveSpareKeyAsync = model.HasSpareKey ? spare.AddAsync : null,
        };
        string? settled = null;
        if (password.HasWork || keyring.SpareKeys.Count > 0)
        {
            store.Jobs.Start("saved-secrets", StepAsync);
        }

        return keyring;

        async ValueTask<TimeSpan?> StepAsync(CancellationToken stop)
        {
            string present = keyring.RootPassword;
            if (present != settled && await IdentityRecovery.AreRewrappedAsync(store.Documents, keyring, stop) // (2)
                && present == keyring.RootPassword)
            {
                await password.SettleAsync(root with { Password = present }); // (3)
                await spare.SettleAsync();
                settled = present;
            }

            // The credentials file can change while the node runs.
            return settled is null || password.IsWanted ? CheckPeriod : null;
        }
    }
}
