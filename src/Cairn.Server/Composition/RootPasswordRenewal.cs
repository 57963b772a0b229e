using Cairn.Cluster.Security;
using Cairn.Security.Identities;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>Has the root password open the secrets of users, and takes a new one from its file while the node runs.</summary>
internal static class RootPasswordRenewal
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <param name="model">Names the file.</param>
    /// <param name="root">The credential that the node starts with.</param>
    /// <param name="credentials">Takes a new password.</param>
    /// <param name="logger">Told what has changed, or why nothing has.</param>
    /// <param name="stop">Ends it.</param>
    public static void Start(
        ServerModel model, RootCredential root, CredentialDirectory credentials, ILogger logger, CancellationToken stop)
    {
        void Renew() => credentials.Identities!.StartRenewing(
            (text, isProblem) => Log.Identities(logger, isProblem ? LogLevel.Error : LogLevel.Information, text), stop);

        Renew();
        string? file = model.RootCredential is null ? model.CredentialsFile : model.RootPasswordFile;
        if (file is not null)
        {
            _ = WatchAsync(
                new RenewedFiles<string>(
                    [file],
                    () => Read(model, root, file),
                    problem => Log.RootPasswordUnreadable(logger, problem),
                    TimeProvider.System,
                    root.Password),
                root.Password,
                password =>
                {
                    credentials.ChangeRootPassword(password);
                    Log.RootPasswordRead(logger, file);
                    Renew();
                },
                logger,
                stop);
        }
    }

    private static async Task WatchAsync(
        RenewedFiles<string> file, string present, Action<string> change, ILogger logger, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(LookPeriod, stop);
                if (file.Current != present)
                {
                    present = file.Current;
                    change(present);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
        catch (Exception failure)
        {
            Log.RootPasswordUnreadable(logger, $"{failure.Message} Restart the node to change it.");
        }
    }

    private static string Read(ServerModel model, RootCredential root, string file)
    {
        RootCredential read = model.RootCredential is null
            ? CredentialsFile.Read(file)
            : new RootCredential(root.User, SettingValues.ReadSecret(file));
        return read.User != root.User
            ? throw new InvalidDataException($"{file} contains a different access key; restart the node to change the access key")
            : !RootCredential.IsValidPassword(read.Password)
                ? throw new InvalidDataException($"the password in {file} is not valid; accepted: {RootCredential.AcceptedPassword}")
                : read.Password;
    }
}
