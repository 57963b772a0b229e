namespace Cairn.Benchmarks.Scale;

/// <summary>What all nodes together have used.</summary>
/// <param name="Seconds">The elapsed time.</param>
/// <param name="CpuMs">Their CPU time, inside and outside the kernel.</param>
/// <param name="Messages">The TCP segments with data that they sent to each other.</param>
/// <param name="Bytes">The payload of those segments.</param>
internal readonly record struct ScaleCost(double Seconds, double CpuMs, double Messages, double Bytes)
{
    public ScaleCost Minus(ScaleCost other) =>
        new(Seconds - other.Seconds, CpuMs - other.CpuMs, Messages - other.Messages, Bytes - other.Bytes);

    public ScaleCost Times(double factor) => new(Seconds * factor, CpuMs * factor, Messages * factor, Bytes * factor);
}
