namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>
/// The argument of one option, as it was written. An option without an argument has neither property.
/// </summary>
internal sealed record CopyOption
{
    /// <summary>A string, a word or a number.</summary>
    public string? Text { get; init; }

    /// <summary>The names of columns. An empty list stands for the asterisk.</summary>
    public IReadOnlyList<string>? Columns { get; init; }
}
