using System.Globalization;
using System.Text;

namespace Cairn.Telemetry.Metrics;

/// <summary>Writes metrics as Prometheus reads them (text format 0.0.4).</summary>
/// <remarks>
/// Invariant: all values of a metric follow each other below its name, as the format demands. Labels may hold any text: what could
/// end a label or a line is escaped.
/// See: https://prometheus.io/docs/instrumenting/exposition_formats/
/// </remarks>
public sealed class MetricText : MetricWriter
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly StringBuilder _text = new();
    private readonly HashSet<string> _begun = new(StringComparer.Ordinal);
    private string _name = "";

    public override string ToString() => _text.ToString();

    /// <exception cref="InvalidOperationException">It was written already.</exception>
    public override void Begin(MetricFamily family)
    {
        if (!_begun.Add(family.Name))
        {
            throw new InvalidOperationException($"The metric {family.Name} would be written twice.");
        }

        _name = family.Name;
        _text.Append("# HELP ").Append(_name).Append(' ')
            .Append(family.Help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal))
            .Append("\n# TYPE ").Append(_name).Append(' ').Append(NameOf(family.Kind)).Append('\n');
    }

    public override void Add(double value, params ReadOnlySpan<(string Name, string Value)> labels) => AddLine("", value, labels, null);

    public override void Add(in HistogramReading histogram, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        long count = 0;
        for (int index = 0; index < histogram.Counts.Length; index++)
        {
            count += histogram.Counts[index];
            AddLine("_bucket", count, labels, BoundOf(index));
        }

        AddLine("_sum", histogram.SumSeconds, labels, null);
        AddLine("_count", count, labels, null);
    }

    /// <summary>The upper bound of a class of durations, as labels have it.</summary>
    private static string BoundOf(int index) =>
        Format(index < DurationBounds.Seconds.Length ? DurationBounds.Seconds[index] : double.PositiveInfinity);

    private static string NameOf(MetricKind kind) => kind switch
    {
        MetricKind.Counter => "counter",
        MetricKind.Histogram => "histogram",
        _ => "gauge",
    };

    private static string Format(double value) =>
        double.IsPositiveInfinity(value) ? "+Inf"
        : double.IsNegativeInfinity(value) ? "-Inf"
        : value.ToString(CultureInfo.InvariantCulture);

    private void AddLine(string suffix, double value, ReadOnlySpan<(string Name, string Value)> labels, string? bound)
    {
        _text.Append(_name).Append(suffix);
        char separator = '{';
        foreach ((string name, string text) in labels)
        {
            AddLabel(ref separator, name, text);
        }

        if (bound is not null)
        {
            AddLabel(ref separator, "le", bound);
        }

        _text.Append(separator == '{' ? "" : "}").Append(' ').Append(Format(value)).Append('\n');
    }

    private void AddLabel(ref char separator, string name, string value)
    {
        _text.Append(separator).Append(name).Append("=\"");
        foreach (char character in value)
        {
            _ = character switch
            {
                '\\' => _text.Append("\\\\"),
                '"' => _text.Append("\\\""),
                '\n' => _text.Append("\\n"),
                _ => _text.Append(character),
            };
        }

        _text.Append('"');
        separator = ',';
    }
}
