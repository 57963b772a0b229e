using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

/// <summary>Takes drive folders away from a node and gives them back.</summary>
internal static class DriveSurgery
{
    private const int NotEmptyErrno = 39;

    public static void Take(ProcessNode node, int drive) => Directory.Move(node.DriveFolders[drive], Aside(node, drive));

    public static void Return(ProcessNode node, int drive) => Directory.Move(Aside(node, drive), node.DriveFolders[drive]);

    public static void Destroy(ProcessNode node, int drive)
    {
        Take(node, drive);

        // A running node holds the folder open, so it can create and remove entries even after the move. It cannot
        // create any in a folder that has been removed, so each pass leaves it fewer places.
        string folder = Aside(node, drive);
        while (Directory.Exists(folder))
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (IOException failure) when (failure is DirectoryNotFoundException or { HResult: NotEmptyErrno })
            {
                // The node changed the folder during this pass.
            }
        }
    }

    public static void Replace(ProcessNode node, int drive) => Directory.CreateDirectory(node.DriveFolders[drive]);

    /// <summary>Copies the drive of a stopped node, and returns the folder of the copy.</summary>
    public static string TakeSnapshot(ProcessNode node, int drive)
    {
        string source = node.DriveFolders[drive];
        string snapshot = Aside(node, drive) + "-snapshot";
        foreach (string file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(snapshot, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        return snapshot;
    }

    /// <summary>Flips one bit in the middle of a file, not counting the zeros at the end of a log.</summary>
    /// <returns>False if the file is empty, or if a running node has removed it since it was listed.</returns>
    public static bool TryFlipBit(string path)
    {
        try
        {
            using FileStream file = File.Open(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            bool isLog = Path.GetFileName(path).StartsWith("log-", StringComparison.Ordinal);
            long middle = (isLog ? File.ReadAllBytes(path).AsSpan().TrimEnd((byte)0).Length : file.Length) / 2;
            file.Position = middle;
            int value = file.ReadByte();
            if (value < 0)
            {
                return false;
            }

            file.Position = middle;
            file.WriteByte((byte)(value ^ 0x10));
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    private static string Aside(ProcessNode node, int drive) =>
        Path.Combine(node.AsideFolder, Path.GetFileName(node.DriveFolders[drive]));
}
