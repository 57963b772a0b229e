namespace Cairn.Benchmarks.HardDisks;

/// <summary>The result of one row for one server. The rate is zero if the row has none.</summary>
internal sealed record DiskFigure(double PerSecond, string Details)
{
    public string Describe(DiskFigure? minio = null)
    {
        if (PerSecond == 0)
        {
            return Details;
        }

        string ratio = minio is { PerSecond: > 0 } ? $" ({PerSecond / minio.PerSecond:F2}x)" : "";
        return $"{PerSecond:N1}/s{ratio}; {Details}";
    }
}
