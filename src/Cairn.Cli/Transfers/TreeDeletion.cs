using Cairn.Client.S3;

namespace Cairn.Cli.Transfers;

/// <summary>Deletes listed entries in batches, or only reports them in a dry run.</summary>
internal static class TreeDeletion
{
    public const string Action = "delete";

    public static async Task RunAsync(
        ITree tree, IAsyncEnumerable<TreeEntry> listed, TransferOptions options, TransferReport report, CancellationToken cancellationToken)
    {
        await foreach (TreeEntry[] batch in listed.Chunk(S3Client.MaxKeysPerDelete).WithCancellation(cancellationToken))
        {
            if (options.IsDryRun)
            {
                Array.ForEach(batch, entry => report.Add(Action, tree.Describe(entry.Name), entry.Size));
            }
            else
            {
                await tree.DeleteAsync(batch, cancellationToken);
            }

            report.CountHandled(batch.Length);
        }
    }
}
