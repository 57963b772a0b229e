using System.Globalization;

namespace Cairn.Benchmarks.HardDisks;

/// <summary>What one or more modelled disks have done while they were slow.</summary>
internal readonly record struct DiskCounts(long Reads, long BytesRead, long Writes, long Flushes, long Microseconds)
{
    /// <summary>Adds up the lines with which the models answer.</summary>
    public static DiskCounts Sum(string[] lines)
    {
        return new DiskCounts(Column(0), Column(1), Column(2), Column(3), Column(4));

        long Column(int index) => lines.Sum(line => long.Parse(line.Split(' ')[index], CultureInfo.InvariantCulture));
    }

    public DiskCounts Since(DiskCounts earlier) => new(
        Reads - earlier.Reads,
        BytesRead - earlier.BytesRead,
        Writes - earlier.Writes,
        Flushes - earlier.Flushes,
        Microseconds - earlier.Microseconds);

    public string DescribePer(double requests) =>
        $"{Reads / requests:F1} reads ({BytesRead / requests / 1024:N0} KiB), {Writes / requests:F1} writes, "
        + $"{Flushes / requests:F1} flushes, {Microseconds / requests / 1000:N1} ms";
}
