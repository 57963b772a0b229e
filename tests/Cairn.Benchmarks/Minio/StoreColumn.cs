using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Minio;

/// <summary>One column of a comparison, and the binary that it measures.</summary>
internal sealed record StoreColumn(string Title, StoreKind Kind, string Program)
{
    public string FolderName => Title.Replace(' ', '-').ToLowerInvariant();

    /// <summary>Lists MinIO, Cairn, and another build of Cairn if there is one.</summary>
    public static IEnumerable<StoreColumn> List(string minio, string? against)
    {
        yield return new StoreColumn("MinIO", StoreKind.Minio, minio);
        yield return new StoreColumn("Cairn", StoreKind.Cairn, ServerProcess.Cairn);
        if (against is not null)
        {
            yield return new StoreColumn("Other build", StoreKind.Cairn, against);
        }
    }

    public static IEnumerable<StoreColumn> List(MinioOptions options) =>
    [
        .. List(options.Minio, options.Against),
        .. options.Also.Select(kind => new StoreColumn($"{kind}", kind, MinioOptions.FindProgram(kind))),
        new("Prototype", StoreKind.Prototype, Environment.ProcessPath!),
    ];

    public bool AppliesTo(StoreShape shape, Protection pair) => Kind switch
    {
        // The prototype writes 2+2 shards, which larger clusters do not use.
        StoreKind.Prototype => shape.Drives == 4,
        StoreKind.SeaweedFS or StoreKind.Garage => pair == Protection.Default,
        _ => true,
    };
}
