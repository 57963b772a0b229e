using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Cairn.Cli.Output;
using Cairn.Objects.Salvage;

namespace Cairn.Server.Salvage;

/// <summary>Prints and counts what a run finds. It keeps no line about a version in memory.</summary>
/// <remarks>Concurrency: any thread.</remarks>
/// <param name="output">Receives the findings and the summary.</param>
/// <param name="isJson">Whether the output gets every line of the report instead.</param>
/// <param name="progress">Shows the progress, which is taken off a terminal before each line of output.</param>
internal sealed class SalvageReport(TextWriter output, bool isJson, ProgressLine progress)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly long[] _salvaged = new long[Enum.GetValues<VersionStanding>().Length];
    private readonly Stopwatch _sinceProgress = Stopwatch.StartNew();

    /// <summary>The lines about drives, which are found before the target is opened.</summary>
    private List<string>? _early = [];
    private Stream? _file;
    private long _readBytes;
    private long _salvagedBytes;
    private long _failed;
    private long _renamed;

    /// <summary>Whether data may be missing from the result, or needs the operator's decision.</summary>
    public bool HasFindings { get; private set; }

    public static string NameOf(VersionStanding standing) => standing.ToString().ToLowerInvariant();

    /// <summary>Sets the file that receives all lines, or null if there is none.</summary>
    public void Begin(Stream? file)
    {
        _file = file;
        _early!.ForEach(Save);
        _early = null;
    }

    /// <summary>Prints a line for people.</summary>
    public void Say(string text)
    {
        if (!isJson)
        {
            progress.Dispose();
            output.WriteLine(SafeText.Of(text));
        }
    }

    /// <summary>Reports a line that describes no single version.</summary>
    public void Add(SalvageLine line)
    {
        lock (_gate)
        {
            HasFindings |= line.Result == SalvageLine.Incomplete;
            string? subject = line.Drive ?? (line.Key is null ? line.Bucket : $"{line.Bucket}/{line.Key}");
            Say($"{line.Result}: {(subject is null ? "" : subject + ": ")}{line.Message}");
            Record(line);
        }
    }

    public void AddVersion(SalvageLine line, VersionStanding standing)
    {
        lock (_gate)
        {
            bool isSalvaged = line.Result == SalvageLine.Salvaged;
            if (isSalvaged && !line.IsDeleteMarker)
            {
                _salvaged[(int)standing]++;
                _salvagedBytes += line.Size ?? 0;
                _renamed += _file is not null && line.Path!.StartsWith("renamed/", StringComparison.Ordinal) ? 1 : 0;
            }

            // The remains of a deleted version are no loss.
            if (standing == VersionStanding.Undecided || (!isSalvaged && standing != VersionStanding.Deleted))
            {
                HasFindings = true;
                _failed += isSalvaged ? 0 : 1;
                string version = $"{line.Standing} {(line.IsDeleteMarker
                    ? "delete marker"
                    : "version")} {line.VersionId}";
                Say($"{line.Result}: {line.Bucket}/{line.Key} ({version}): {line.Message}");
            }

            Record(line);
            Advance(0);
        }
    }

    public void Advance(long readBytes)
    {
        lock (_gate)
        {
            _readBytes += readBytes;
            if (_sinceProgress.Elapsed >= ProgressInterval)
            {
                _sinceProgress.Restart();
                progress.Show($"{_salvaged.Sum():N0} versions salvaged, {ByteSize.Format(_readBytes)} read");
            }
        }
    }

    public void Finish(bool isDryRun)
    {
        IEnumerable<string> counts =
            Enum.GetValues<VersionStanding>().Select(standing => $"{_salvaged[(int)standing]:N0} {NameOf(standing)}");
        string summary = $"Versions {(isDryRun ? "that can be " : "")}salvaged: {string.Join(", ", counts)} "
            + $"({ByteSize.Format(_salvagedBytes)}). Failed: {_failed:N0}.";
        Record(new SalvageLine(SalvageLine.Finished) { Message = summary });
        Say(summary);
        if (_renamed > 0)
        {
            Say($"Versions in renamed/, because their keys cannot be paths: {_renamed:N0}. See report.jsonl.");
        }

        if (HasFindings)
        {
            Say("The result is incomplete or uncertain. Keep the drives, and try again with any others that you find.");
        }
    }

    private void Record(SalvageLine line)
    {
        string json = JsonSerializer.Serialize(line, SalvageJson.Default.SalvageLine);
        _early?.Add(json);
        Save(json);
        if (isJson)
        {
            output.WriteLine(json);
        }
    }

    private void Save(string json) => _file?.Write(Encoding.UTF8.GetBytes(json + "\n"));
}
