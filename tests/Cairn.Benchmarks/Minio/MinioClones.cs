using System.Text;
using Cairn.Benchmarks.Http;
using Cairn.Cli.Bench;

namespace Cairn.Benchmarks.Minio;

/// <summary>Multiplies the tiny objects on a stopped drive of MinIO by copying their files, which is far faster than PUTs.</summary>
/// <remarks>
/// A tiny object is a directory with one file, which holds its metadata and its shard, but not its key. Hard links would be faster
/// still, but would spare a listing the reads that it needs in a real bucket.
/// </remarks>
internal static class MinioClones
{
    /// <summary>Each prefix has one original.</summary>
    public const int Originals = ObjectClones.Folders;

    /// <summary>On each drive, an object takes one block for its directory and one for its file.</summary>
    public const long BytesPerObject = 8 << 10;

    /// <summary>Adds objects to the <see cref="Originals"/> that <c>cairn bench</c> wrote, up to the given total.</summary>
    public static void Fill(string drive, int total)
    {
        BenchKeys keys = new(ObjectClones.Prefix, ObjectClones.Folders);
        byte[] key = new byte[64];
        for (int original = 0; original < Originals; original++)
        {
            byte[] content = File.ReadAllBytes($"{FolderOf(original)}/xl.meta");
            for (int number = original + Originals; number < total && !ChildProcesses.IsInterrupted; number += Originals)
            {
                File.WriteAllBytes($"{Directory.CreateDirectory(FolderOf(number)).FullName}/xl.meta", content);
            }
        }

        string FolderOf(int number) => $"{drive}/{LoadGenerator.Bucket}/{Encoding.ASCII.GetString(key, 0, keys.Write(number, key))}";
    }
}
