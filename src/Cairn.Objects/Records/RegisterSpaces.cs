using System.Globalization;
using System.Text;
using Cairn.Drives.Registers;

namespace Cairn.Objects.Records;

/// <summary>The table of all register spaces. Healing, moves between drives, checks and reports go by it.</summary>
/// <remarks>
/// Registers of a space that is missing here would not come back on a replaced drive (EverySpaceTests). The partition of a
/// register follows from its key alone, by one rule for all spaces (PartitionFilter).
/// </remarks>
internal static class RegisterSpaces
{
    /// <summary>Those without a bucket first: walks learn from them which buckets there are.</summary>
    public static IReadOnlyList<RegisterSpaceModel> All { get; } =
    [
        new(RegisterSpace.Buckets)
        {
            IsOfBucket = false,
            Describe = static (_, name) => $"bucket {TextOf(name)}",
        },
        new(RegisterSpace.Documents)
        {
            IsOfBucket = false,
            Describe = static (_, name) => $"document {TextOf(name)}",
        },
        new(RegisterSpace.Changes)
        {
            IsOfBucket = false,
            Describe = static (_, name) => $"segment {TextOf(name)} of the change log",
        },
        new(RegisterSpace.Objects)
        {
            IsOfBucket = true,
            GetPieces = static body => VersionRecordCodec.DecodePieces(body.Span),
            Describe = static (bucket, name) => $"{bucket}/{TextOf(name)}",
        },
        new(RegisterSpace.Fallbacks)
        {
            IsOfBucket = true,
            GetPieces = static body => VersionRecordCodec.DecodePieces(body.Span),
            Describe = static (bucket, name) => $"{bucket}/{TextOf(name)} (last readable state)",
        },
        new(RegisterSpace.Uploads)
        {
            IsOfBucket = true,
            GetPieces = static body => UploadRecordCodec.DecodePieces(body.Span),
            Describe = static (bucket, name) =>
            {
                (string key, string upload) = RegisterNames.ParseUpload(name.Span);
                return $"{bucket}/{key} (upload {upload})";
            },
        },
        new(RegisterSpace.Parts)
        {
            IsOfBucket = true,
            GetPieces = static body => [PartRecordCodec.DecodePiece(body.Span)],
            Describe = static (bucket, name) =>
            {
                (string key, string upload) = RegisterNames.ParseUpload(name.Span[..^RegisterNames.PartNumberSize]);
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"{bucket}/{key} (part {RegisterNames.ParsePartNumber(name.Span)} of upload {upload})");
            },
        },
    ];

    // Looked up for each record that is read.
    private static readonly RegisterSpaceModel?[] ByNumber =
        [.. Enumerable.Range(0, byte.MaxValue + 1).Select(static number => All.FirstOrDefault(known => (int)known.Space == number))];

    public static IEnumerable<RegisterSpaceModel> OfBuckets => All.Where(static space => space.IsOfBucket);

    public static IEnumerable<RegisterSpaceModel> WithoutBucket => All.Where(static space => !space.IsOfBucket);

    /// <summary>Null for a space that a newer release has made.</summary>
    public static RegisterSpaceModel? Find(RegisterSpace space) => ByNumber[(byte)space];

    private static string TextOf(ReadOnlyMemory<byte> name) => Encoding.UTF8.GetString(name.Span);
}
