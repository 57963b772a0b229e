using System.Globalization;

namespace Cairn.Telemetry.Metrics;

/// <summary>The processors and the memory of the whole machine. A value is null where the system does not tell it.</summary>
/// <remarks>See: proc_stat(5) and proc_meminfo(5).</remarks>
public sealed record MachineReading(double? BusySeconds, double? IdleSeconds, double? MemoryBytes, double? AvailableBytes)
{
    /// <summary>USER_HZ, which is the same on x86-64 and arm64.</summary>
    private const double TicksPerSecond = 100;

    private const double BytesPerKilobyte = 1024;

    public static MachineReading Take()
    {
        try
        {
            return Parse([.. File.ReadLines("/proc/stat").Take(1), .. File.ReadLines("/proc/meminfo")]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A sandbox may hide these files.
            return Parse([]);
        }
    }

    internal static MachineReading Parse(string[] lines)
    {
        // The columns of "cpu": user, nice, system, idle, iowait, irq, softirq, steal.
        return new MachineReading(
            Sum("cpu ", 1, 2, 3, 6, 7, 8) / TicksPerSecond,
            Sum("cpu ", 4, 5) / TicksPerSecond,
            Sum("MemTotal:", 1) * BytesPerKilobyte,
            Sum("MemAvailable:", 1) * BytesPerKilobyte);

        double? Sum(string name, params int[] columns)
        {
            string[] words = Array.Find(lines, line => line.StartsWith(name, StringComparison.Ordinal))
                ?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
            return columns.Aggregate((double?)0, (sum, column) =>
                ulong.TryParse(words.ElementAtOrDefault(column), CultureInfo.InvariantCulture, out ulong value) ? sum + value : null);
        }
    }
}
