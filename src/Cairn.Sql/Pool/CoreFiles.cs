namespace Cairn.Sql.Pool;

/// <summary>Saves the core file of a crashed worker before the worker's folder is removed.</summary>
/// <remarks>
/// The runtime cannot dump a worker, because the sandbox forbids starting and tracing processes. The kernel does it
/// instead, and by default writes the file into the working directory.
/// </remarks>
internal static class CoreFiles
{
    public static void Keep(string workerFolder, int processId, string dumpFolder)
    {
        try
        {
            // The worker controls its folder, so a link or a pipe must not make the node read another file.
            FileInfo? core = new DirectoryInfo(workerFolder).EnumerateFiles("core*")
                .FirstOrDefault(file => file is { LinkTarget: null, Length: > 0 });
            if (core is not null)
            {
                long time = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
                core.MoveTo(Path.Combine(dumpFolder, $"sql-worker.{processId}.{time}.core"));
                Console.Error.WriteLine($"A SQL worker crashed. Its dump is {core.FullName}.");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"The dump of a SQL worker could not be moved to {dumpFolder}: {failure.Message}");
        }
    }
}
