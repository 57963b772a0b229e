using Cairn.Admin.Calls;
using Cairn.Client.S3;
using Cairn.Http.Calls;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Startup;

/// <summary>Creates what --init and --buckets declare.</summary>
/// <remarks>
/// Invariants: no node that has a declaration is ready until some declaration has been applied completely. Items that are added later
/// are created in the background, so a mistake in them cannot take a running store out of service.
/// Failure: temporary failures are retried. If the store refuses an item of the first declaration, the start fails.
/// </remarks>
internal sealed class Initialization(Declaration declaration, S3ClientOptions ownApi, ApiParts parts)
{
    private const string JobName = "init";
    private const string Reason = "The node is creating the buckets and users that --init or --buckets declares.";

    // These delays are short because applications are waiting for the store.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly Backoff Retries = new(PollPeriod, TimeSpan.FromSeconds(5));

    // Many applications start as soon as the port is open, and exit if their bucket is missing, so early requests wait.
    // The limit lets an administrator reach a node that has no quorum or uploads a large seed folder.
    private static readonly TimeSpan MaxClientDelay = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _initialized = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly InitJournal _journal = new(parts.Store.Documents, parts.Cluster.OwnNode, parts.Time);
    private readonly ILogger _logger = parts.Logs.CreateLogger("Cairn.Server");

    /// <summary>Adds the work to a node's startup, if anything is declared.</summary>
    public static void Schedule(Declaration? declaration, S3ClientOptions ownApi, ApiParts parts, StartupWork startup)
    {
        if (declaration?.ItemIds.Any() == true)
        {
            Initialization work = new(declaration, ownApi, parts);
            parts.Serving.Admission = work._initialized.Task.EndsWithinAsync(MaxClientDelay, parts.Time).AsTask();
            startup.Add(new StartupState(Reason), stop => work.RunAsync(startup, stop));
        }
    }

    private async Task RunAsync(StartupWork startup, CancellationToken stop)
    {
        ProvisioningException? refusal = null;
        await parts.Store.Jobs.All.RunAsync(JobName, new JobPolicy { RetryDelay = Retries.After }, TakeFirstStepAsync, stop);
        _initialized.SetResult();
        stop.ThrowIfCancellationRequested();
        if (refusal is not null)
        {
            throw new InvalidDataException(refusal.Message, refusal);
        }

        parts.Store.Jobs.Start(JobName, TakeLaterStepAsync);

        async ValueTask<TimeSpan?> TakeFirstStepAsync(CancellationToken token)
        {
            try
            {
                return (await _journal.ReadAsync(token)).IsInitialized || await TryApplyAsync(ShowProgress, token) ? null : PollPeriod;
            }
            catch (ProvisioningException failure)
            {
                refusal = failure;
                return null;
            }
        }

        void ShowProgress(long uploaded, long total) => startup.Report($"{Reason} It has uploaded {uploaded:N0} of {total:N0} files.");
    }

    /// <summary>Creates the items that the journal lacks. Returns null when done, or else a retry delay.</summary>
    public async ValueTask<TimeSpan?> TakeLaterStepAsync(CancellationToken stopping)
    {
        InitRecord record = await _journal.ReadAsync(stopping);
        bool isDone = declaration.ItemIds.All(id => record.Items.GetValueOrDefault(id) == ItemState.Done);
        return isDone || await TryApplyAsync(showProgress: null, stopping) ? null : PollPeriod;
    }

    /// <returns>False if another node is at work.</returns>
    private async Task<bool> TryApplyAsync(Action<long, long>? showProgress, CancellationToken stopping)
    {
        if (await _journal.TryAcquireAsync(stopping) is not { } record)
        {
            return false;
        }

        using Provisioner provisioner = new(ownApi)
        {
            Applied = change => StartupLog.Initialized(_logger, change.ItemId),
            ShowSeedProgress = showProgress,
        };
        using var lease = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task work = provisioner.InitializeAsync(
            declaration, record.Items, (id, state) => _journal.RecordAsync(id, state, stopping), lease.Token);
        try
        {
            while (await Task.WhenAny(work, Task.Delay(InitJournal.LeaseTime / 5, parts.Time, lease.Token)) != work)
            {
                stopping.ThrowIfCancellationRequested();
                await _journal.RenewAsync(stopping);
            }
        }
        finally
        {
            // If the lease could not be renewed, the work must end before the next attempt begins.
            await lease.CancelAsync();
            await Task.WhenAny(work);
        }

        await _journal.ReleaseAsync(work.IsCompletedSuccessfully, stopping);
        await work;
        return true;
    }
}
