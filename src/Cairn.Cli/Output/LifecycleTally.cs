using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Adds up what lifecycle rules will delete, for people.</summary>
/// <param name="list">Gets a line for everything that goes; null: only sums are wanted.</param>
internal sealed class LifecycleTally(TextWriter? list)
{
    private const int Examples = 3;

    private readonly SortedDictionary<(string Rule, string Kind), Sum> _sums = [];
    private DateTimeOffset _at;
    private long _seen;

    public void Add(LifecycleForecast part)
    {
        _at = part.At;
        _seen += part.Seen;
        foreach (LifecycleLoss loss in part.Losses)
        {
            list?.WriteLine(string.Join('\t', SafeText.Of(loss.Rule), loss.Kind, Text(loss.Size), loss.Version, SafeText.Of(loss.Key)));
            Sum sum = _sums.GetValueOrDefault((loss.Rule, loss.Kind), new Sum(0, 0, []));
            _sums[(loss.Rule, loss.Kind)] = sum with
            {
                Count = sum.Count + 1,
                Bytes = sum.Bytes + loss.Size,
                Keys = sum.Keys.Length < Examples ? [.. sum.Keys, SafeText.Of(loss.Key)] : sum.Keys,
            };
        }
    }

    public void Write(TextWriter output)
    {
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"By {_at.UtcDateTime:yyyy-MM-dd HH:mm} UTC, {_sums.Values.Sum(sum => sum.Count)} of {_seen} versions and uploads expire"));
        if (_sums.Count == 0)
        {
            return;
        }

        output.WriteLine();
        var table = new TextTable("RULE", "TYPE", "COUNT", "SIZE", "EXAMPLE");
        foreach (((string rule, string kind), Sum sum) in _sums)
        {
            table.Add(SafeText.Of(rule), NameOf(kind), Text(sum.Count), ByteSize.Format(sum.Bytes), string.Join(", ", sum.Keys));
        }

        table.Write(output);
    }

    private static string NameOf(string kind) => kind switch
    {
        "current" => "current versions",
        "noncurrent" => "noncurrent versions",
        "deleteMarker" => "delete markers",
        "upload" => "unfinished uploads",
        _ => kind,
    };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private sealed record Sum(long Count, long Bytes, string[] Keys);
}
