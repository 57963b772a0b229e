using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Local;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn cp</c>, <c>cairn mv</c> and <c>cairn cat</c>.</summary>
internal static class CopyCommand
{
    public static Command BuildCopy() => Build(
        isMove: false,
        "Copies files and objects to, from and between buckets.",
        [
            new("Upload the contents of a folder", "cairn cp --recursive ~/Pictures s3://photos/2026/"),
            new("Download one object", "cairn cp s3://photos/2026/cat.jpg ."),
            new("Upload from a pipe", "pg_dump shop | cairn cp - s3://dumps/shop.sql"),
        ]);

    public static Command BuildMove() => Build(
        isMove: true,
        "Moves files and objects. Each source is deleted only after its copy is stored durably.",
        [
            new("Rename an object", "cairn mv s3://photos/cat.jpg s3://photos/pets/cat.jpg"),
            new("Move old logs into a bucket", "cairn mv --recursive /var/log/shop s3://logs/ --include '*.gz'"),
        ]);

    public static Command BuildCat()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "cat", "Writes objects to standard output.", [new("Unpack an archive", "cairn cat s3://dumps/site.tar.gz | tar xz")]));
        Argument<string[]> urls = command.AddArgument<string[]>("URL", "One or more objects, as s3://BUCKET/KEY.", ArgumentArity.OneOrMore);
        return command.WithDownloads()
            .Build(session => PrintAsync(session, [.. session.Parsed.GetValue(urls)!.Select(Operand.ParseObject)]));
    }

    private static Command Build(bool isMove, string description, CommandExample[] examples)
    {
        ObjectCommand command = new(new CommandWithExamples(isMove ? "mv" : "cp", description, examples) { Notes = OperandPair.Help });
        Argument<string[]> paths = command.AddArgument<string[]>("PATH", "One or more sources, then the target.", ArgumentArity.OneOrMore);
        Option<bool> recursive = command.AddFlag("--recursive", "Take everything below a folder or a prefix.", "-r");
        Option<string?>? expectedSize =
            isMove ? null : command.AddText("--expected-size", "bytes", "The approximate size of a very large pipe.");
        return command.WithChanges().WithTwoSides(canFollowLinks: !isMove).WithDownloads().WithUploads().Build(session =>
        {
            string? size = expectedSize is null ? null : session.Parsed.GetValue(expectedSize);
            long? expectedBytes = size is null ? null : ParseSize(size);
            session.Options = session.Options with { IsMove = isMove, ExpectedBytes = expectedBytes };
            return RunAsync(session, [.. session.Parsed.GetValue(paths)!.Select(Operand.Parse)], session.Parsed.GetValue(recursive));
        });
    }

    private static long ParseSize(string text)
    {
        if (!ByteSize.TryParse(text, out long bytes))
        {
            throw new UsageException("--expected-size: expected a number of bytes, or a size such as 2TiB");
        }

        return bytes;
    }

    private static Task RunAsync(ObjectSession session, Operand[] operands, bool isRecursive)
    {
        (Operand[] sources, Operand target) = (operands[..^1], operands[^1]);
        if (sources.Length == 0 || (isRecursive && sources.Length > 1))
        {
            throw new UsageException(isRecursive ? "--recursive takes one source and one target" : "name a source and a target");
        }

        foreach (Operand source in sources)
        {
            OperandPair.RequireBucket(source, target);
            CopyOptions.Check(session.Options, source, target);
        }

        if (operands.Any(operand => operand.IsPipe) && (session.Options.IsMove || isRecursive || sources.Length > 1 || target.IsFolder))
        {
            throw new UsageException("a pipe needs cp and the full key of one object, as in: cairn cp - s3://BUCKET/KEY");
        }

        if (!isRecursive && sources.FirstOrDefault(source => source.IsFolder) is { } folder)
        {
            throw new UsageException($"{folder} is a folder or a prefix; add --recursive to take everything in it");
        }

        if ((target.IsPipe || sources[0].IsPipe) && session.Options.Filter.Rules.Count > 0)
        {
            session.Report.Warn("--include and --exclude do not apply to a pipe");
        }

        return target.IsPipe ? PrintAsync(session, sources) : session.RunWithProgressAsync(() =>
            isRecursive ? CopyTreeAsync(session, sources[0], target)
            : sources[0].IsPipe ? UploadInputAsync(session, target)
            : CopyEachAsync(session, sources, target));
    }

    private static async Task CopyTreeAsync(ObjectSession session, Operand source, Operand target)
    {
        OperandPair.RequireFolders(source, target);

        // Copying a prefix onto itself is how S3 changes the metadata, the storage class or the encryption of
        // its objects.
        bool isInPlace = source with { Path = source.Prefix } == target with { Path = target.Prefix };
        bool changesHeaders = session.Options.Headers.Count > 0 || session.Options.Metadata == MetadataRule.Replace;
        if (!isInPlace || !changesHeaders || session.Options.IsMove)
        {
            await OperandPair.RefuseOverlapAsync(session, source, target);
        }

        await PatternGuard.ApplyToTreesAsync(session, [source], deletes: session.Options.IsMove);
        using ITree from = session.OpenTree(source);
        using ITree to = session.OpenTree(target, isTarget: true);
        await new TreeCopy(from, to, session.Options, session.Report).CopyAllAsync(session.Token);
        to.Flush();
        if (session.Report.IsEmpty)
        {
            await EmptySource.ReportAsync(from, session.Report, isPrefixRequired: false, session.Token);
        }
    }

    private static async Task CopyEachAsync(ObjectSession session, Operand[] sources, Operand target)
    {
        bool isFolder = target.IsFolder;
        if (sources.Length > 1 && (!isFolder || sources.DistinctBy(source => source.Name).Count() < sources.Length))
        {
            throw new UsageException("several sources need different names, and a target that is a folder or ends with a slash");
        }

        foreach (Operand source in sources.Where(source => !source.IsLocal))
        {
            // This also creates the clients before the workers share them.
            if (session.Locate(source).Bucket == target.Bucket && source.Path == target.Path + (isFolder ? source.Name : ""))
            {
                OperandPair.RefuseMoveOntoItself(session, source, target);
            }
        }

        using ITree to = session.OpenTree(isFolder ? target : target.Parent, isTarget: true);
        await new EntryWorkers(Math.Min(sources.Length, session.Options.Concurrency), session.Report).RunAsync(
            PatternGuard.SelectFiles(session, sources, deletes: session.Options.IsMove).ToAsyncEnumerable(),
            source => source.ToString(),
            async (source, token) =>
            {
                using ITree from = session.OpenTree(source.Parent);
                TreeEntry entry = await from.StatAsync(source.Name, token);
                session.Report.Expect(entry.Size);
                await new TreeCopy(from, to, session.Options, session.Report).CopyAsync(entry, isFolder ? source.Name : target.Name, token);
            },
            session.Token);
        to.Flush();
    }

    private static async Task UploadInputAsync(ObjectSession session, Operand target)
    {
        using ITree to = session.OpenTree(target.Parent);
        using PipeContent input = new(Console.OpenStandardInput());
        if (await TreeCopy.TryWriteAsync(to, target.Name, session.Options, Write, session.Token))
        {
            session.Report.Add("upload", "-", input.ReadBytes, target.ToString());
        }
        else
        {
            session.Report.CountSkipped();
        }

        session.Report.CountHandled(1);

        Task Write() =>
            session.Options.IsDryRun ? Task.CompletedTask : to.WriteAsync(target.Name, input, session.Token);
    }

    private static async Task PrintAsync(ObjectSession session, Operand[] sources)
    {
        await using Stream output = DataOutput.Open();
        foreach (Operand source in sources)
        {
            await session.TryAsync(source, async () =>
            {
                using ITree from = session.OpenTree(source.Parent);
                TreeEntry entry = await from.StatAsync(source.Name, session.Token);
                if (session.Options.IsDryRun)
                {
                    session.Report.Add("download", source.ToString(), entry.Size, "-");
                    return;
                }

                using ContentReader content = await from.OpenAsync(entry, session.Token);
                await content.CopyInOrderAsync((bytes, _) => output.Write(bytes.Span), session.Token);
            });
        }
    }
}
