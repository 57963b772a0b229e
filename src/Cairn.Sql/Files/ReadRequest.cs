namespace Cairn.Sql.Files;

/// <summary>A worker asks its node where some bytes of a placeholder are.</summary>
/// <param name="Number">The response repeats it.</param>
/// <param name="Name">The name of the placeholder, without its folder.</param>
/// <param name="Offset">The first byte.</param>
/// <param name="Length">The number of bytes that DuckDB wants.</param>
internal sealed record ReadRequest(long Number, string Name, long Offset, long Length)
{
    /// <summary>It precedes the JSON of a request, and that of its response, on the pipes of a worker.</summary>
    public const char Mark = '?';
}
