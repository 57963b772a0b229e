using System.CommandLine;
using System.Net;
using Cairn.Cli.Transfers;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn rm</c>.</summary>
internal static class RemoveCommand
{
    public static Command Build()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "rm",
            "Deletes objects. A bucket with versioning keeps their versions.",
            [
                new("Delete one object", "cairn rm s3://photos/cat.jpg"),
                new("See which objects a pattern would delete", "cairn rm --recursive s3://logs/2025 --include '*.tmp' --dry-run"),
            ]));
        Argument<string[]> urls = command.AddArgument<string[]>("URL", "One or more objects, as s3://BUCKET/KEY.", ArgumentArity.OneOrMore);
        Option<bool> recursive = command.AddFlag("--recursive", "Delete everything below a prefix.", "-r");
        return command.WithChanges().WithFilter().Build(async session =>
        {
            bool isRecursive = session.Parsed.GetValue(recursive);
            Operand[] operands = [.. session.Parsed.GetValue(urls)!.Select(Operand.ParseRemote)];
            if (!isRecursive && operands.FirstOrDefault(operand => operand.IsFolder) is { } folder)
            {
                throw new UsageException($"{folder} is a bucket or a prefix; add --recursive to delete everything in it");
            }

            if (isRecursive)
            {
                await DeletePrefixesAsync(session, operands);
                return;
            }

            foreach (Operand operand in PatternGuard.SelectFiles(session, operands, deletes: true))
            {
                await session.TryAsync(operand, () => DeleteOneAsync(session, operand));
            }
        });
    }

    public static async Task DeleteBelowAsync(ObjectSession session, Operand folder)
    {
        using ITree tree = session.OpenTree(folder);
        await session.RunWithProgressAsync(() =>
            TreeDeletion.RunAsync(tree, tree.ListAsync(isSorted: false, session.Token), session.Options, session.Report, session.Token));
    }

    private static async Task DeletePrefixesAsync(ObjectSession session, Operand[] folders)
    {
        await PatternGuard.ApplyToTreesAsync(session, folders, deletes: true);
        foreach (Operand folder in folders)
        {
            await session.TryAsync(folder, async () =>
            {
                long earlier = session.Report.Results + session.Report.Failures;
                await DeleteBelowAsync(session, folder);
                if (session.Report.Results + session.Report.Failures == earlier)
                {
                    using ITree tree = session.OpenTree(folder);
                    await EmptySource.ReportAsync(tree, session.Report, isPrefixRequired: false, session.Token);
                }
            });
        }
    }

    private static async Task DeleteOneAsync(ObjectSession session, Operand operand)
    {
        using ITree tree = session.OpenTree(operand.Parent);
        long? size = null;
        try
        {
            // S3 reports success for a key that does not exist, which would hide a typing error.
            size = (await tree.StatAsync(operand.Name, session.Token)).Size;
        }
        catch (S3Exception unreadable) when (unreadable.Status is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // Deleting an object needs neither the permission to read it nor its SSE-C key.
        }

        if (!session.Options.IsDryRun)
        {
            await session.Client.DeleteObjectAsync(operand.Bucket!, operand.Path, session.Token);
        }

        session.Report.Add(TreeDeletion.Action, operand.ToString(), size);
    }
}
