using System.Security.Cryptography;
using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Delivery.Events;
using Cairn.Drives.Local;
using Cairn.Hosting;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Primitives;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Testing.Drives;

namespace Cairn.Testing;

/// <summary>Composes the production store on one memory drive.</summary>
internal static class MemoryStore
{
    private const string NodeName = "this node";

    /// <summary>Opens an empty store, which the caller disposes, and returns everything that its APIs need.</summary>
    public static async Task<ApiParts> OpenAsync(MemoryNodeModel model, StoreEnvironment environment)
    {
        LocalDrive drive = await LocalDrive.OpenAsync(await MemoryDrive.FormatAsync(environment.Time, environment.Work));
        MasterKeyring masterKeys = new(environment);
        masterKeys.Take(
            Array.ConvertAll(model.KmsKeys, name => new MasterKey(name, RandomNumberGenerator.GetBytes(SecretKey.SizeBytes))),
            nameof(CairnServerOptions.KmsKeys));
        ObjectStore store = ObjectStore.Open(new ObjectStoreParts
        {
            Layout = LayoutPlanner.PlanFirst([new LayoutDrive(drive.Id, NodeName)]),
            Drives = [drive],
            Environment = environment,
            MasterKeys = masterKeys,
            Logger = model.Logs.CreateLogger("Cairn.Server"),

            // A memory drive cannot hang, but a breakpoint or a busy thread pool would make it look as if it did.
            Options = new QuorumOptions { DriveDeadline = TimeSpan.FromDays(1) },
        });
        masterKeys.Follow(store.Documents);

        // The keys never change, and no object comes from another store.
        masterKeys.Observe(UsedMasterKeys.None, unknown: null);

        // A slow key derivation protects stolen drives, and would only delay a test.
        StoreKeyring keyring = new(model.Root.SecretKey, oldPassword: null, environment) { Iterations = 1 };
        IdentityStore identities = StoreIdentities.Create(store, environment, keyring, model.Root.AccessKey, model.S3);
        return new ApiParts
        {
            Options = model.S3,
            Store = store,
            Credentials = new CredentialDirectory(model.Root, identities),
            Cluster = new ClusterSources
            {
                Deployment = Guid.NewGuid().ToString(),
                OwnNode = NodeName,
                Version = ProgramVersion.Text,
                ClusterAddresses = new Dictionary<string, string>(),
                Layout = () => store.Layout,
            },
            Memory = environment.Memory,
            Time = environment.Time,
            Logs = model.Logs,
        };
    }

    /// <summary>Does what a server does at the first start of a store, and starts the background jobs.</summary>
    public static async Task SetUpAsync(ObjectStore store, MemoryNodeModel model, CancellationToken cancellationToken)
    {
        string? problem = await TablesBucketMark.CloseAsync(store.Documents, cancellationToken)
            ?? await store.Usage.KeepAsync(cancellationToken);
        if (problem is not null)
        {
            throw new IOException(problem);
        }

        store.Events.Start([], NotificationDocument.Find);
        store.Jobs.StartRotations();
        store.Jobs.StartLifecycle(
            LifecycleDocument.CreateParts(store) with { Day = model.S3.LifecycleDay, IsScheduled = model.TestClock is null });
    }

    public static async Task EnsureBucketAsync(ObjectStore store, string bucket, CancellationToken cancellationToken)
    {
        ObjectError error = (await store.CreateBucketAsync(bucket, cancellationToken)).Error;
        Check.Invariant(error is ObjectError.None or ObjectError.BucketAlreadyExists, "A memory drive accepts every valid bucket.");
    }
}
