namespace Cairn.Provisioning.Yaml;

/// <summary>The place that an error message points to.</summary>
/// <param name="Source">The name of a file or a setting.</param>
/// <param name="Line">The line, counted from 1, or 0 if the source has no lines.</param>
/// <param name="Path">The field, such as buckets.photos.cors[0]. It is empty for the whole source.</param>
internal sealed record Location(string Source, long Line = 0, string Path = "")
{
    public Location Child(string name, long line) => new(Source, line, Path.Length == 0 ? name : $"{Path}.{name}");

    public ProvisioningException Error(string problem) =>
        new($"{Source}{(Line > 0 ? $", line {Line}" : "")}: {(Path.Length > 0 ? $"{Path}: " : "")}{problem}");
}
