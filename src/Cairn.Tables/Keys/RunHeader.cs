namespace Cairn.Tables.Keys;

/// <summary>The JSON at the start of a run.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="Scheme">The result of KeyHash.FindScheme for the keys that it has.</param>
/// <param name="Files">The identities of the data files of which it has every row.</param>
/// <param name="FilterPages">The number of pages of its bloom filter.</param>
/// <param name="Buckets">The number of pages to which hashes lead. Further pages take what overflows from the last.</param>
internal sealed record RunHeader(int Format, string Scheme, IReadOnlyList<string> Files, int FilterPages, int Buckets)
{
    public const int CurrentFormat = 1;
}
