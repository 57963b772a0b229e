using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>A finished run of <c>cairn salvage</c> into a new folder.</summary>
internal sealed record SalvageResult(ProgramResult Program, string Folder)
{
    public IEnumerable<JsonNode> Report => Program.Lines.Select(line => JsonNode.Parse(line)!);

    public static async Task<SalvageResult> RunAsync(string home, params string[] arguments)
    {
        string folder = Path.Combine(home, $"salvaged-{Guid.NewGuid():N}");
        ForeignProgram cairn = new(CairnExecutable.FilePath, home, new Dictionary<string, string>());
        ProgramResult result = await cairn.RunAsync(["salvage", "--json", "--to", folder, .. arguments]);
        TestContext.Current.TestOutputHelper?.WriteLine($"{result.CommandLine}\n{result.Output}{result.Errors}");
        return new SalvageResult(result, folder);
    }

    /// <summary>
    /// Returns the hash of the file that a line names, "marker", or the result of a version that failed.
    /// </summary>
    public string ContentOf(JsonNode line)
    {
        if ((string?)line["path"] is not { } path)
        {
            return line["isDeleteMarker"] is null ? (string)line["result"]! : "marker";
        }

        string file = Path.Join(Folder, path);
        return path.EndsWith('/') && Directory.Exists(file) ? Payload.Hash([]) : Payload.HashFile(file);
    }

    /// <summary>Lists the standing and the content of each version of a key, oldest first.</summary>
    public string[] VersionsOf(string key) =>
        [.. Report.Where(line => (string?)line["key"] == key).Select(line => $"{line["standing"]} {ContentOf(line)}")];
}
