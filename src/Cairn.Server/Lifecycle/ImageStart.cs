using Cairn.Cluster.Topology;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Http.Targets;
using Cairn.Primitives.Scheduling;
using Cairn.Provisioning;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Files;
using Cairn.Server.Composition;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Cairn.Server.Startup;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Lifecycle;

/// <summary>Applies --run-as and --folder-buckets.</summary>
/// <remarks>See: docs/design/minio-image.md.</remarks>
internal static class ImageStart
{
    // Applications use a bucket soon after the container that created its folder has ended.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);

    // The image sets this user. Any other one was chosen on purpose.
    private static readonly UnixUser ImageUser = new(10001, 10001);

    /// <summary>Returns the model with which the node starts. This must precede everything that writes files.</summary>
    public static async Task<ServerModel> PrepareAsync(ServerModel model, ILogger logger, CancellationToken stop)
    {
        if (model.Image is { User: null, HasFolderBuckets: false })
        {
            return model;
        }

        TopologyNode own = await Node.FindOwnNodeAsync(model, logger, stop);
        string[] drives = [.. own.Endpoints.Select(endpoint => endpoint.Path)];
        if (model.Image.User is { } user && ProcessUser.IsRoot)
        {
            // Under a rootless engine, root is the person who owns the folders, and who could not delete the files of
            // the image's user. Drives with data still decide for themselves.
            UnixUser wanted = user == ImageUser && ProcessUser.IsRootless ? ProcessUser.Current : user;
            model = new PrivilegeDrop(model, drives, Warn).Run(wanted);
        }

        string[] buckets = model.Image.HasFolderBuckets ? [.. drives.SelectMany(path => ReadBuckets(path, Warn))] : [];
        return buckets.Length == 0 ? model : model with { Init = Declare(buckets, model.Init) };

        void Warn(string sentence) => Log.Ignored(logger, sentence);
    }

    /// <summary>Warns if the node runs as root on the drives of an ordinary user, which it does only without --run-as.</summary>
    public static void WarnOfRoot(Node node, ILogger logger)
    {
        foreach (string drive in node.Drives.Bays.Where(bay => bay.Drive is not null).Select(bay => bay.Name))
        {
            if (ProcessUser.IsRoot && FolderOwnership.FindOwner(drive) is { IsRoot: false } owner)
            {
                Log.Ignored(logger, $"The node runs as root, but {drive} belongs to the user {owner}, who cannot open the files "
                    + $"that it creates. Before that user runs the node again, run 'chown -R {owner}' on the drives and the state folder.");
            }
        }
    }

    /// <summary>Creates buckets for folders that appear later, as when another container shares the volume.</summary>
    public static void FollowFolders(ServerModel model, Node node)
    {
        if (!model.Image.HasFolderBuckets)
        {
            return;
        }

        HashSet<string> seen = [];
        Initialization? work = null;
        node.Parts.Store.Jobs.Start("folder-buckets", async stopping =>
        {
            if (work is null)
            {
                // A drive that hangs must not keep the node from stopping.
                string[] added = await Task.Run(ListAdded, stopping).WaitAsync(stopping);
                work = added.Length == 0 ? null : new(Declare(added), node.OwnApi.Options, node.Parts);
            }

            try
            {
                if (work is not null && await work.TakeLaterStepAsync(stopping) is null)
                {
                    work = null;
                }
            }
            catch (ProvisioningException)
            {
                // A retry would be refused too, and would block the next folders. The job logs the refusal.
                work = null;
                throw;
            }

            return node.Parts.Time.GetAlignedDelay(PollPeriod);
        });

        string[] ListAdded() =>
        [
            .. node.Drives.Bays.SelectMany(bay => BucketFolders.ListAdded(bay.Name))
                .Where(name => BucketName.IsValid(name) && seen.Add(name)),
        ];
    }

    private static Declaration Declare(string[] buckets, Declaration? others = null) =>
        (others ?? DeclarationFile.Load(path: null, _ => null))
            .WithBuckets(string.Join(',', buckets), ImageSettings.FolderBuckets.Key);

    private static IEnumerable<string> ReadBuckets(string drive, Action<string> warn)
    {
        try
        {
            IReadOnlyList<string> names = BucketFolders.Record(drive);
            foreach (string name in names.Where(name => !BucketName.IsValid(name)))
            {
                warn($"The folder {drive}/{name} does not become a bucket, because its name is not valid. Use 3 to 63 "
                    + "lowercase letters, digits, dots and dashes.");
            }

            foreach (string name in BucketFolders.ListMounted(drive).Intersect(names))
            {
                warn($"The volume at {drive}/{name} stays empty, because Cairn does not store a bucket's objects in "
                    + $"its folder. To keep them, mount the volume at {drive} and set MINIO_DEFAULT_BUCKETS={name}.");
            }

            return names.Where(BucketName.IsValid);
        }
        catch (DriveIoException failure)
        {
            // One failed drive must not prevent the start.
            warn($"The folders in {drive} cannot become buckets: {failure.Message}");
            return [];
        }
    }
}
