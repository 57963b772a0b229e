using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Says which values have the binary format. No code means text, and a single code applies to all values.</summary>
internal sealed class FormatCodes(List<short> codes)
{
    public static FormatCodes Text { get; } = new([]);

    public static FormatCodes Binary { get; } = new([1]);

    public bool[] Expand(int count) => (codes.Count <= 1 || codes.Count == count) && codes.All(code => code is 0 or 1)
        ? [.. Enumerable.Range(0, count).Select(index => codes.ElementAtOrDefault(codes.Count == 1 ? 0 : index) == 1)]
        : throw new SqlStateException(
            SqlState.InvalidStatement, $"The format codes do not match {count} values. Prepare the statement again.");
}
