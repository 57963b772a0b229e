using System.Diagnostics;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A temporary folder with the drives and the state folder of one store, and the settings of its node.</summary>
internal sealed class StoreFolder(int driveCount) : IDisposable
{
    public const string StateName = "state";

    public string Root { get; } = Directory.CreateTempSubdirectory("cairn-damage-").FullName;

    public string[] DriveNames { get; } = [.. Enumerable.Range(1, driveCount).Select(number => $"drive{number}")];

    public string[] Drives => [.. DriveNames.Select(name => Path.Combine(Root, name))];

    public string State => Path.Combine(Root, StateName);

    public Dictionary<string, string> CreateVariables() => new()
    {
        ["STATE_DIRECTORY"] = State,
        ["CAIRN_ADDRESS"] = "127.0.0.1:0",
        ["CAIRN_CONSOLE_ADDRESS"] = "off",
        ["CAIRN_TABLES"] = "off",
        ["CAIRN_SPARE_KEY"] = "on",
    };

    /// <summary>Starts the real executable with a command and this store's drives. The caller reads its output.</summary>
    public Process StartProcess(params string[] command)
    {
        ProcessStartInfo start = new(Path.Combine(AppContext.BaseDirectory, "cairn"), [.. command, .. Drives])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("CAIRN_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in CreateVariables())
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
