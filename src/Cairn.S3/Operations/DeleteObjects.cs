using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Conditions;
using Cairn.S3.Locks;
using Cairn.S3.Requests;
using Cairn.Security;

namespace Cairn.S3.Operations;

internal static class DeleteObjects
{
    /// <summary>S3's limit.</summary>
    private const int MaxKeys = 1000;

    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.Signature.Identity.Kind == IdentityKind.Anonymous)
        {
            return S3Error.AccessDenied;
        }

        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: true);
        if (document.IsEmpty)
        {
            return S3Error.MissingRequestBody;
        }

        XmlElement delete = XmlInput.Parse(document, "Delete");
        bool isQuiet = string.Equals(delete.ChildText("Quiet")?.Trim(), "true", StringComparison.OrdinalIgnoreCase);
        Entry[] entries = [.. delete.ChildrenNamed("Object").Select(Entry.Parse)];
        if (entries.Length is 0 or > MaxKeys)
        {
            return S3Error.MalformedXml;
        }

        call.Audit?.Objects = entries.Select(static entry => entry.ToAudited());
        await call.Store.Batches.RunAsync(entries, entry => DeleteAsync(call, entry), call.Cancellation);

        using var xml = new XmlOutput();
        Render(xml, entries, isQuiet);
        await xml.RespondAsync(call);
        return null;
    }

    private static async ValueTask DeleteAsync(S3Call call, Entry entry)
    {
        entry.Error ??= ObjectKey.Check(entry.Key);
        if (entry.Error is not null)
        {
            return;
        }

        VersionId? version = entry.Version;
        if (VersionName.IsOrigin(entry.VersionText, out Guid origin))
        {
            ObjectResult<VersionId> found = await VersionName.TryFindAsync(call, call.Bucket, entry.Key, origin);
            version = found.Value;
            entry.Error = found.IsOk ? null : found.Error.ToS3();
            if (entry.Error is not null)
            {
                return;
            }
        }

        entry.Error = await AuthorizeAsync(call, entry, version);
        if (entry.Error is not null)
        {
            return;
        }

        ObjectResult<DeleteReceipt> result = await GovernanceBypass.DeleteAsync(
            call, entry.Key, version, VersionName.Normalize(entry.VersionText), entry.Condition);
        entry.Receipt = result.Value;
        entry.Error = result.IsOk ? null : RequestErrors.ForCondition(result.Error.ToS3(), entry.Condition is not null);
    }

    private static async ValueTask<S3Error?> AuthorizeAsync(S3Call call, Entry entry, VersionId? version)
    {
        string action = entry.VersionText is null ? "s3:DeleteObject" : "s3:DeleteObjectVersion";
        AccessSubject subject = new(IsNamed: false) { Version = entry.VersionText };
        S3Error? denied = call.Authorize(action, call.Bucket, entry.Key, subject);
        if (denied is null || ReferenceEquals(denied, S3Error.AccessDenied))
        {
            return denied;
        }

        // Any other refusal says that a condition could not be evaluated. The tags of the object may be what it needs.
        (S3Error? error, StoredObject stored) = await AccessInputs.ReadAsync(call, call.Bucket, entry.Key, version);
        return error ?? call.Authorize(action, call.Bucket, entry.Key, subject with { Stored = stored });
    }

    private static void Render(XmlOutput xml, Entry[] entries, bool isQuiet)
    {
        xml.OpenResult("DeleteResult"u8);
        foreach (Entry entry in entries)
        {
            if (entry.Error is { } error)
            {
                xml.Open("Error"u8);
                xml.Element("Key"u8, entry.Key);
                xml.ElementIfAny("VersionId"u8, entry.VersionText);
                xml.Element("Code"u8, error.Code);
                xml.Element("Message"u8, error.Message);
                xml.Close("Error"u8);
            }
            else if (!isQuiet)
            {
                RenderDeleted(xml, entry, entry.Receipt!);
            }
        }

        xml.Close("DeleteResult"u8);
    }

    private static void RenderDeleted(XmlOutput xml, Entry entry, DeleteReceipt receipt)
    {
        xml.Open("Deleted"u8);
        xml.Element("Key"u8, entry.Key);
        xml.ElementIfAny("VersionId"u8, entry.VersionText);
        if (receipt.IsDeleteMarker)
        {
            xml.Element("DeleteMarker"u8, true);
            xml.Element("DeleteMarkerVersionId"u8, VersionName.Normalize(entry.VersionText) ?? receipt.Version.ToString());
        }

        xml.Close("Deleted"u8);
    }

    /// <summary>One object of the request, and what became of it.</summary>
    private sealed class Entry
    {
        public required string Key { get; init; }

        /// <summary>As the client wrote it.</summary>
        public string? VersionText { get; init; }

        /// <summary>Null: the current one, or one that is named by an id of another store.</summary>
        public VersionId? Version { get; private init; }

        public WriteCondition? Condition { get; private init; }

        public DeleteReceipt? Receipt { get; set; }

        public S3Error? Error { get; set; }

        /// <summary>When the client went away, nothing may be known of some.</summary>
        public AuditedObject ToAudited() =>
            new(Key, VersionText, Error?.Code ?? (Receipt is null ? S3Error.ClientDisconnected.Code : null));

        public static Entry Parse(XmlElement element)
        {
            string key = element.ChildText("Key") ?? throw new S3Exception(S3Error.MalformedXml);
            if (key.Length == 0)
            {
                throw new S3Exception(S3Error.MalformedXml);
            }

            string? versionText = element.ChildText("VersionId");
            VersionId version = default;
            bool isUnknown = versionText is not null
                && !VersionId.TryParse(versionText, out version)
                && !VersionName.IsOrigin(versionText, out _);
            S3Error? error = WriteConditions.TryParseDelete(
                element.ChildText("ETag"),
                element.ChildText("LastModifiedTime"),
                element.ChildText("Size"),
                out WriteCondition? condition);
            return new Entry
            {
                Key = key,
                VersionText = versionText,
                Version = versionText is null ? null : version,
                Condition = condition,
                Error = isUnknown ? S3Error.NoSuchVersion : error,
            };
        }
    }
}
