namespace Cairn.Benchmarks.Minio;

/// <summary>The programs that are compared.</summary>
internal enum StoreKind
{
    Minio,
    Cairn,
    Prototype,
    SeaweedFS,
    Garage,
}
