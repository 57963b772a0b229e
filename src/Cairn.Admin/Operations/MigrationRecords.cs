using System.Text.Json;
using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Documents;

namespace Cairn.Admin.Operations;

/// <summary>Stores the records by which a migration notices what has changed in Cairn since its last run.</summary>
/// <remarks>A record is not a bucket setting, because it must outlive the removal of its bucket.</remarks>
internal static class MigrationRecords
{
    /// <summary>
    /// The limit of S3's oldest buckets. A run reads the record even if Cairn would reject the name.
    /// </summary>
    private const int MaxBucketNameLength = 255;

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        DocumentResult read = await call.Services.Store.Documents.ReadAsync(NameOf(call), call.Cancellation);
        if (read.Error is not (ObjectError.None or ObjectError.NoSuchDocument))
        {
            return read.Error.ToS3();
        }

        MigrationRecord record = new();
        if (read.Document is { } document)
        {
            record = JsonSerializer.Deserialize(document.Content.Span, AdminJson.Default.MigrationRecord)!;
            record = record with { Created = document.Created };
        }

        return await call.AnswerAsync(record, AdminJson.Default.MigrationRecord);
    }

    public static async Task<S3Error?> PutAsync(AdminCall call)
    {
        MigrationRecord record = await call.ReadAsync(AdminJson.Default.MigrationRecord);
        record = record with { Created = null, Items = record.Items ?? [] };
        byte[] content = JsonSerializer.SerializeToUtf8Bytes(record, AdminJson.Default.MigrationRecord);
        if (content.Length > DocumentCatalog.MostContentBytes)
        {
            return S3Error.InvalidRequest.Because("The record of a migration must not exceed 1 MiB.");
        }

        DocumentResult written =
            await call.Services.Store.Documents.UpdateAsync(NameOf(call), _ => content, call.Cancellation);
        if (written.Error != ObjectError.None)
        {
            return written.Error.ToS3();
        }

        call.AnswerNothing();
        return null;
    }

    private static string NameOf(AdminCall call)
    {
        string prefix = $"migrations/{call.Author.Identity.Account.Id}";
        if (call.Query("bucket") is not { } bucket)
        {
            return $"{prefix}/identities";
        }

        if (bucket.Length > MaxBucketNameLength || bucket.Contains('\0', StringComparison.Ordinal))
        {
            throw new S3Exception(S3Error.InvalidBucketName);
        }

        return $"{prefix}/buckets/{bucket}";
    }
}
