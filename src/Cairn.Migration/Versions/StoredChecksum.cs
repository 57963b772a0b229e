namespace Cairn.Migration.Versions;

/// <summary>The S3 checksum of a version.</summary>
/// <param name="Algorithm">The name in lower case.</param>
/// <param name="Value">The Base64 text, without the number of parts.</param>
/// <param name="IsComposite">Whether it is a checksum of the parts' checksums. It is null if the server does not say.</param>
internal sealed record StoredChecksum(string Algorithm, string Value, bool? IsComposite)
{
    public const string TypeHeader = Prefix + "type";

    private const string Prefix = "x-amz-checksum-";

    private static readonly string[] Algorithms = ["sha256", "sha1", "crc32c", "crc32", "crc64nvme"];

    public KeyValuePair<string, string> Header => new(Prefix + Algorithm, Value);

    public static StoredChecksum? Find(IReadOnlyDictionary<string, string> headers) => (
        from algorithm in Algorithms
        where !string.IsNullOrEmpty(headers.GetValueOrDefault(Prefix + algorithm))
        let fields = headers[Prefix + algorithm].Split('-')
        let type = fields.Length > 1 ? "COMPOSITE" : headers.GetValueOrDefault(TypeHeader)
        select new StoredChecksum(algorithm, fields[0], type is null ? null : type == "COMPOSITE")).FirstOrDefault();
}
