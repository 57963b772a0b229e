namespace Cairn.FunctionalTests.Damage;

/// <summary>A response, without the parts that differ from one request to the next.</summary>
/// <param name="Status">The HTTP status, or 0 if the connection failed or the body was cut off.</param>
/// <param name="Summary">The headers that describe the content, or the error.</param>
/// <param name="Body">The bytes that arrived.</param>
internal sealed record Reply(int Status, string Summary, byte[] Body)
{
    public static Reply Missing { get; } = new(404, "missing", []);

    public bool IsError => Status is not (200 or 404);

    public static Reply Of(string? summary) => summary is null ? Missing : new Reply(200, summary, []);

    public bool Matches(Reply other) => Status == other.Status && Summary == other.Summary && Body.AsSpan().SequenceEqual(other.Body);

    public override string ToString() => $"{Summary} ({Body.Length} bytes)";
}
