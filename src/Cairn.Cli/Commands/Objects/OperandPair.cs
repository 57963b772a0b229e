namespace Cairn.Cli.Commands.Objects;

/// <summary>Checks that a source and a target can be used together.</summary>
internal static class OperandPair
{
    public const string Help = $"""
        Each side is a local path or s3://BUCKET/KEY. One side can be on a second server, written as https://HOST/BUCKET/KEY.
        The credentials for that server come from {TargetOptions.KeyVariable} and {TargetOptions.SecretVariable}.
        """;

    public static void RequireBucket(Operand source, Operand target)
    {
        if (source.IsLocal && target.IsLocal)
        {
            throw new UsageException("both sides are local paths; write a bucket as s3://BUCKET");
        }
    }

    public static void RequireFolders(Operand source, Operand target)
    {
        RequireBucket(source, target);
        if ((source.IsLocal ? source : target) is { IsLocal: true } local && (local.IsPipe || File.Exists(local.Path)))
        {
            throw new UsageException($"{local} is not a folder; copy a single file with cairn cp, without --recursive");
        }
    }

    /// <summary>Refuses prefixes that contain each other, because the command would copy or delete its own results.</summary>
    public static async Task RefuseOverlapAsync(ObjectSession session, Operand source, Operand target)
    {
        if (source.Bucket != target.Bucket
            || !(source.Prefix.StartsWith(target.Prefix, StringComparison.Ordinal)
                || target.Prefix.StartsWith(source.Prefix, StringComparison.Ordinal)))
        {
            return;
        }

        RefuseMoveOntoItself(session, source, target);
        if (source.Server == target.Server
            || (source.Prefix != target.Prefix && await session.Locate(source).IsAlsoAtAsync(session.Locate(target).Client, session.Token)))
        {
            throw new UsageException("the source and the target overlap; choose a target outside the source");
        }
    }

    /// <summary>Two addresses can lead to one store, and a move between equal names would then delete the only copy.</summary>
    public static void RefuseMoveOntoItself(ObjectSession session, Operand source, Operand target)
    {
        if (session.Options.IsMove)
        {
            throw new UsageException(source.Server == target.Server
                ? "the source and the target overlap; choose a target outside the source"
                : "the source and the target have the same names and could be the same store; use cairn cp and then cairn rm");
        }
    }
}
