using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cli.Credentials;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary>The files of a support bundle.</summary>
/// <remarks>
/// Invariant: it holds only answers of the admin API, which have no secrets. Failure: a bundle is wanted when something is broken,
/// so a part that cannot be had is noted and the rest is kept.
/// </remarks>
internal sealed class SupportBundle
{
    /// <summary>For each part; longer than any time limit of the server.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly DiagnosticJson Indented =
        new(new JsonSerializerOptions(DiagnosticJson.Default.Options) { WriteIndented = true });

    private readonly List<(string Name, string Text)> _files = [];

    /// <summary>A sentence for each part that is missing.</summary>
    public List<string> Gaps { get; } = [];

    /// <exception cref="AdminException">The node does not even tell its status.</exception>
    public static async Task<SupportBundle> GatherAsync(AdminClient client, CancellationToken cancellationToken)
    {
        SupportBundle bundle = new();
        ClusterStatus cluster = await client.GetClusterWithJobsAsync(cancellationToken);
        bundle._files.Add(("cluster.json", JsonSerializer.Serialize(cluster, AdminJson.Default.ClusterStatus)));
        await bundle.AddAsync("verdict.json", client.GetVerdictAsync(cancellationToken), Json(AdminJson.Default.VerdictReport));
        await bundle.AddAsync("capacity.json", client.GetCapacityAsync(cancellationToken), Json(AdminJson.Default.CapacityReport));
        await bundle.AddAsync("layout.json", client.GetLayoutAsync(cancellationToken), Json(AdminJson.Default.LayoutReport));
        await bundle.AddAsync("settings.json", client.GetSettingsAsync(cancellationToken), Json(Indented.SettingsReport));
        await bundle.AddAsync("doctor.json", client.GetDoctorAsync(cancellationToken), Json(Indented.DoctorReport));
        foreach (NodeStatus node in cluster.Nodes)
        {
            string name = string.Concat(node.Name.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter == '.' ? letter : '-'));
            await bundle.AddAsync(
                $"logs/{name}.log",
                client.GetLogAsync([("node", node.Name), ("limit", "2000")], cancellationToken),
                log => log.Missing.Count > 0 ? null : string.Join('\n', log.Lines.Select(EntryText.Of)));
        }

        if (bundle.Gaps.Count > 0)
        {
            bundle._files.Add(("missing.txt", string.Join('\n', bundle.Gaps)));
        }

        return bundle;
    }

    /// <summary>Writes a new file that only its owner can read.</summary>
    public void Write(string path)
    {
        using FileStream file = PrivateFile.Open(path, FileMode.CreateNew);
        using ZipArchive archive = new(file, ZipArchiveMode.Create);
        foreach ((string name, string text) in _files)
        {
            using StreamWriter writer = new(archive.CreateEntry(name).Open());
            writer.WriteLine(text);
        }
    }

    private static Func<T, string?> Json<T>(JsonTypeInfo<T> type) => answer => JsonSerializer.Serialize(answer, type);

    private async Task AddAsync<T>(string name, Task<T> answer, Func<T, string?> format)
    {
        try
        {
            if (format(await answer.WaitAsync(Patience)) is { } text)
            {
                _files.Add((name, text));
            }
            else
            {
                Gaps.Add($"{name} is missing: the node is unreachable or runs an older release.");
            }
        }
        catch (Exception failure) when (failure is AdminException or HttpRequestException or TimeoutException)
        {
            Gaps.Add($"{name} is missing: {failure.Message}");
        }
    }
}
