namespace Cairn.SystemTests.Harness;

/// <summary>Reads the threads and the children of a process.</summary>
internal static class ProcessTree
{
    public static IEnumerable<int> ListChildren(int process) => ReadThreads(process, "children")
        .SelectMany(children => children.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(int.Parse);

    /// <summary>Reads one file of each thread below /proc.</summary>
    public static IEnumerable<string> ReadThreads(int process, string file) =>
        Directory.EnumerateDirectories($"/proc/{process}/task").Select(thread => Read(Path.Combine(thread, file)));

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (IOException)
        {
            // The thread has ended.
            return string.Empty;
        }
    }
}
