using System.Diagnostics;
using System.Globalization;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Transfers;

/// <summary>Compares cairn cp with s5cmd and rclone, each with its default settings, against one node.</summary>
/// <remarks>
/// Method: in each round, every tool uploads a folder to an empty prefix and downloads it to an empty folder, which must equal the
/// original. The order of the tools rotates, and warm-up rounds are not counted. GNU time measures each process. Only cairn syncs its
/// downloads, so the table also shows the wall time including a sync of the file system.
/// </remarks>
internal sealed class TransfersArea(Dictionary<string, string> settings, ServerProcess node, string folder)
{
    private const int FilesPerFolder = 200;

    private readonly List<(string Row, string Tool, double[] Values)> _runs = [];

    public static int Run(string[] arguments)
    {
        Dictionary<string, string> settings = new()
        {
            ["--files"] = "20000",
            ["--file-kib"] = "4",
            ["--large-mib"] = "4096",
            ["--rounds"] = "3",
            ["--warmup"] = "1",
            ["--tools"] = "cairn,s5cmd,rclone",
            ["--folder"] = Path.GetTempPath(),
            ["--drives"] = Path.GetTempPath(),
        };
        if (arguments.Chunk(2).Any(pair => pair.Length < 2 || !settings.ContainsKey(pair[0])))
        {
            Console.Error.WriteLine($"Options and defaults: {string.Join(' ', settings.Select(one => $"{one.Key} {one.Value}"))}");
            Console.Error.WriteLine("--files 0 and --large-mib 0 skip their rows. s5cmd, rclone and GNU time must be on PATH.");
            return 2;
        }

        arguments.Chunk(2).ToList().ForEach(pair => settings[pair[0]] = pair[1]);
        using ChildProcesses children = new();
        try
        {
            RunAsync(settings).GetAwaiter().GetResult();
            return 0;
        }
        catch (Exception failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private static async Task RunAsync(Dictionary<string, string> settings)
    {
        await using ServerProcess node = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings["--drives"]));
        string folder = Directory.CreateDirectory(ServerProcess.PickFolder(settings["--folder"])).FullName;
        try
        {
            new TransfersArea(settings, node, folder).Compare();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private int GetNumber(string name) => int.Parse(settings[name], CultureInfo.InvariantCulture);

    private void Compare()
    {
        Execute(ServerProcess.Cairn, "mb", "s3://bench");
        Compare($"{GetNumber("--files"):N0} x {GetNumber("--file-kib")} KiB", GetNumber("--files"), (long)GetNumber("--file-kib") << 10);
        Compare($"1 x {GetNumber("--large-mib"):N0} MiB", Math.Sign(GetNumber("--large-mib")), (long)GetNumber("--large-mib") << 20);
        Console.WriteLine("| Transfer | Tool | Wall s, median (range) | Wall s with sync | Client CPU s | Peak MiB |");
        Console.WriteLine("|---|---|---|---|---|---|");
        foreach (var runs in _runs.GroupBy(run => (run.Row, run.Tool)).OrderBy(runs => runs.Key))
        {
            Spread[] columns = [.. Enumerable.Range(0, 4).Select(column => Spread.Of(runs.Select(run => run.Values[column])))];
            Console.WriteLine(
                $"| {runs.Key.Row} | {runs.Key.Tool} | {columns[0].Median:F2} ({columns[0].Lowest:F2}-{columns[0].Highest:F2}) "
                + $"| {columns[1].Median:F2} | {columns[2].Median:F2} | {columns[3].Highest:F0} |");
        }
    }

    private void Compare(string row, int files, long fileBytes)
    {
        CreateFiles(files, fileBytes);
        string[] tools = files == 0 ? [] : settings["--tools"].Split(',');
        for (int round = 0; round < GetNumber("--warmup") + GetNumber("--rounds"); round++)
        {
            foreach (string tool in tools.Select((_, index) => tools[(index + round) % tools.Length]))
            {
                string remote = $"{(tool == "rclone" ? ":s3:" : "s3://")}bench/{files}-{round}-{tool}/";
                double[] up = Measure(tool, "source/", remote);
                double[] down = Measure(tool, remote, "copy/");
                Console.Error.WriteLine($"{row}, round {round + 1}, {tool}: {up[0]:F2} s up, {down[0]:F2} s down");
                _runs.AddRange(round < GetNumber("--warmup") ? [] : [($"{row} up", tool, up), ($"{row} down", tool, down)]);
                Execute("diff", "--recursive", "--brief", "source", "copy");
                Execute(ServerProcess.Cairn, "rm", "--recursive", "--quiet", "s3://bench");
                Execute("rm", "-r", "copy");
            }
        }

        Execute("rm", "-rf", "source");
    }

    private void CreateFiles(int files, long fileBytes)
    {
        byte[] block = new byte[Math.Min(fileBytes, 1 << 20)];
        for (int index = 0; index < files; index++)
        {
            string parent = Directory.CreateDirectory($"{folder}/source/{index / FilesPerFolder}").FullName;
            using FileStream file = File.Create($"{parent}/{index}.bin");
            for (long left = fileBytes; left > 0; left -= block.Length)
            {
                Random.Shared.NextBytes(block);
                file.Write(block, 0, (int)Math.Min(left, block.Length));
            }
        }
    }

    /// <returns>The values for the columns of the table.</returns>
    private double[] Measure(string tool, string from, string to)
    {
        string[] command = tool switch
        {
            "cairn" => [ServerProcess.Cairn, "cp", "--recursive", "--quiet", from, to],
            "s5cmd" => [tool, "--log", "error", "--endpoint-url", node.Endpoint, "cp", from + "*", to],
            "rclone" => [tool, "copy", "--quiet", "--s3-provider", "Other", "--s3-env-auth", "--s3-endpoint", node.Endpoint, from, to],
            _ => throw new InvalidOperationException($"--tools: {tool} is not cairn, s5cmd or rclone"),
        };
        Execute("sync", "--file-system", ".");
        Execute("time", ["--format", "%e %U %S %M", "--output", "usage", .. command]);
        long endedAt = Stopwatch.GetTimestamp();
        Execute("sync", "--file-system", ".");
        double[] usage =
            [.. File.ReadAllText($"{folder}/usage").Split(' ').Select(text => double.Parse(text, CultureInfo.InvariantCulture))];
        return [usage[0], usage[0] + Stopwatch.GetElapsedTime(endedAt).TotalSeconds, usage[1] + usage[2], usage[3] / 1024];
    }

    private void Execute(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { WorkingDirectory = folder, RedirectStandardOutput = true };
        start.Environment.Keys.Except(["PATH", "DOTNET_ROOT"]).ToList().ForEach(name => start.Environment.Remove(name));
        start.Environment["HOME"] = folder;
        start.Environment["AWS_ENDPOINT_URL"] = node.Endpoint;
        start.Environment["AWS_ACCESS_KEY_ID"] = ServerProcess.AccessKey;
        start.Environment["AWS_SECRET_ACCESS_KEY"] = ServerProcess.SecretKey;
        start.Environment["AWS_REGION"] = "us-east-1";
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        Process process = ChildProcesses.Start(start);
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        int exitCode = process.ExitCode;
        ChildProcesses.Release(process);
        if (exitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with exit code {exitCode}. {output}");
        }
    }
}
