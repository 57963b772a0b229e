using System.Net;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Cli.Transfers.Local;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers;

/// <summary>Copies or moves entries from one tree to another.</summary>
/// <remarks>Invariants: a move deletes a source only after its copy is durable, and only if the source has not changed.</remarks>
internal sealed class TreeCopy(ITree source, ITree target, TransferOptions options, TransferReport report)
{
    private readonly string _action =
        options.IsMove ? "move" : source is FolderTree ? "upload" : target is FolderTree ? "download" : "copy";

    public Task CopyAllAsync(CancellationToken cancellationToken) => new EntryWorkers(options.Concurrency, report).RunAsync(
        source.ListAsync(isSorted: false, cancellationToken).Select(entry =>
        {
            report.Expect(entry.Size);
            return entry;
        }),
        entry => source.Describe(entry.Name),
        (entry, token) => CopyAsync(entry, entry.Name, token),
        cancellationToken);

    public async Task CopyAsync(TreeEntry entry, string targetName, CancellationToken cancellationToken)
    {
        (source as BucketTree)?.WarnOfTables(entry.Name);

        // The marker of the source's own prefix has no name in the target.
        bool needsCopy = targetName.Length > 0 || !entry.IsFolderMarker;
        if (needsCopy && !await TryWriteAsync(target, targetName, options, Write, cancellationToken))
        {
            report.Expect(-entry.Size);
            report.CountSkipped();
            return;
        }

        if (options.IsMove && !options.IsDryRun)
        {
            if (!entry.IsFolderMarker && (await target.StatAsync(targetName, cancellationToken)).Size != entry.Size)
            {
                throw new IOException("the copy has a different size, so the source was kept; run the command again");
            }

            await source.DeleteUnchangedAsync(entry, cancellationToken);
        }

        Report(entry, targetName);

        Task Write() => WriteAsync(entry, targetName, cancellationToken);
    }

    /// <summary>Runs the write of one name, and returns false if the options say that it is skipped.</summary>
    public static async Task<bool> TryWriteAsync(
        ITree target, string name, TransferOptions options, Func<Task> write, CancellationToken cancellationToken)
    {
        // The write has a condition too, but asking first saves the transfer, and some servers ignore conditions.
        if (!options.Overwrites && name.Length > 0 && await target.ContainsAsync(name, cancellationToken))
        {
            return false;
        }

        try
        {
            await write();
            return true;
        }
        catch (S3Exception refused) when ((options.SkipsArchived && refused.Code == "InvalidObjectState")
            || (!options.Overwrites && target is BucketTree && refused.Status == HttpStatusCode.PreconditionFailed))
        {
            return false;
        }
    }

    /// <summary>Reports a copy without making it.</summary>
    public void Report(TreeEntry entry, string targetName) =>
        report.Add(_action, source.Describe(entry.Name), entry.Size, target.Describe(targetName));

    private async Task WriteAsync(TreeEntry entry, string targetName, CancellationToken cancellationToken)
    {
        if (targetName.Length == 0)
        {
            throw new IOException("the key is the prefix itself, so the copy would have no name; read the object with cairn cat");
        }

        if (options.IsDryRun)
        {
            target.CheckWritable(targetName, entry.Size);
            return;
        }

        if ((source, target) is (BucketTree mirrored, BucketTree { Digests: { } digests }))
        {
            using ContentReader content = await digests.OpenAsync(mirrored, entry, cancellationToken);
            await target.WriteAsync(targetName, content, cancellationToken);
        }
        else if (source is not BucketTree from || target is not BucketTree to
            || !await to.TryCopyOnServerAsync(from, entry, targetName, cancellationToken))
        {
            using ContentReader content = await source.OpenAsync(entry, cancellationToken);
            await target.WriteAsync(targetName, content, cancellationToken);
        }
    }
}
