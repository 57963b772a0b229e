using System.Diagnostics;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Aged;

/// <summary>The four drives of one shape. They are filled once, and each measurement starts on a copy.</summary>
/// <param name="shape">Its name in the report.</param>
/// <param name="size">The number of versions, markers, buckets or uploads.</param>
/// <param name="stores">The folder of the filled drives.</param>
/// <param name="copy">The folder of the drives that a node runs on.</param>
internal sealed class AgedStore(string shape, int size, string stores, string copy)
{
    public int Size => size;

    /// <summary>Replaces the drives with empty ones.</summary>
    public void Clear()
    {
        if (Directory.Exists(copy))
        {
            Directory.Delete(copy, recursive: true);
        }

        Directory.CreateDirectory(copy);
    }

    /// <summary>Replaces the drives with a copy of the filled ones, which it fills first if they do not exist.</summary>
    public async Task RestoreAsync(string name, Func<AgedStore, Task> fillAsync)
    {
        string filled = $"{stores}/{name}-{size}";
        Clear();
        if (Directory.Exists(filled))
        {
            await CopyAsync(filled, copy);
            return;
        }

        await fillAsync(this);
        Directory.CreateDirectory(stores);
        await CopyAsync(copy, filled + ".partial");
        Directory.Move(filled + ".partial", filled);
    }

    public string PathOf(string drive) => Path.Combine(copy, drive);

    public async Task<AgedNode> StartAsync(params string[] flags) =>
        new(await ServerProcess.StartOnDrivesAsync(ServerProcess.Cairn, copy, flags), $"{shape} | {size}");

    private static async Task CopyAsync(string from, string to)
    {
        using Process copying = Process.Start("cp", ["--archive", "--no-target-directory", from, to]);
        await copying.WaitForExitAsync();
        if (copying.ExitCode != 0)
        {
            throw new InvalidOperationException($"Cannot copy {from} to {to}.");
        }
    }
}
