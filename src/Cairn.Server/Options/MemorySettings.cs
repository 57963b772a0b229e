using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;

namespace Cairn.Server.Options;

/// <summary>The setting that limits the memory of a node.</summary>
internal static partial class MemorySettings
{
    public static readonly Setting Memory = new(
        "MEMORY",
        "size",
        "How much memory the node may use, including its SQL workers. Default: the cgroup limit, or else the machine's memory.",
        $"a size of at least {MemoryBudget.MinBytes >> 20}MiB, such as 512MiB or 4GiB");

    /// <summary>The limit that was set, or that of the system if it is lower.</summary>
    public static MemoryLimit Read(ServerOptions options, Action<string> refuse)
    {
        MemoryLimit system = SystemMemory.FindLimit();
        if (options[Memory] is not { } text)
        {
            return system;
        }

        if (ParseSize(text) is not (>= MemoryBudget.MinBytes and long bytes))
        {
            refuse(Memory.FormatProblem($"'{text}'"));
            return system;
        }

        return bytes <= system.Bytes ? new MemoryLimit(bytes, MemorySource.Setting) : system;
    }

    // As in Docker and systemd, M and G are powers of two. A plain number counts bytes, as Kubernetes passes a limit on.
    private static long? ParseSize(string text)
    {
        Match size = Size().Match(text.Trim().ToUpperInvariant());
        if (!size.Success)
        {
            return null;
        }

        int shift = size.Groups[2].Value switch { "K" => 10, "M" => 20, "G" => 30, "T" => 40, _ => 0 };
        return long.CreateSaturating(double.Parse(size.Groups[1].Value, CultureInfo.InvariantCulture) * (1L << shift));
    }

    [GeneratedRegex(@"^([0-9]{1,18}(?:\.[0-9]{1,9})?) ?(?:([KMGT])I?)?B?$")]
    private static partial Regex Size();
}
