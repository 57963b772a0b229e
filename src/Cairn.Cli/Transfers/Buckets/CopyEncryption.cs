using System.Diagnostics;
using System.Net;
using System.Xml.Linq;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Client.Settings;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Uploads the copies of encrypted objects with the encryption that CopyObject would give them.</summary>
/// <remarks>
/// Invariant: every upload names its encryption, even if that is the bucket's default. A default that is removed during
/// the command therefore cannot leave a copy unencrypted.
/// Concurrency: any thread.
/// </remarks>
internal sealed class CopyEncryption(S3Location target, Action<string> warn)
{
    private const string Remedy = "give the target bucket a default encryption, or pass --drop encryption";

    /// <summary>A mirror can run for months, so it must notice a new default.</summary>
    private static readonly TimeSpan DefaultLife = TimeSpan.FromMinutes(1);

    private volatile KnownDefault? _default;
    private volatile bool _isConfirmed;
    private volatile bool _isIgnored;
    private int _warnings;

    /// <summary>Runs the upload of one copy, and fails unless the target encrypts it.</summary>
    /// <param name="key">The key of the copy.</param>
    /// <param name="source">The encryption headers of the source.</param>
    /// <param name="upload">Sends the object with the given encryption headers.</param>
    /// <param name="cancellationToken">The copy may or may not exist afterwards.</param>
    public async Task SendAsync(
        string key,
        Dictionary<string, string> source,
        Func<Dictionary<string, string>, Task> upload,
        CancellationToken cancellationToken)
    {
        if (_isIgnored)
        {
            throw new IOException("the source is encrypted, but the target cannot encrypt; pass --drop encryption");
        }

        KnownDefault known = await GetDefaultAsync(cancellationToken);
        if (known.IsWithheld && Interlocked.Exchange(ref _warnings, 1) == 0)
        {
            warn($"The default encryption of {target.Bucket} cannot be read, so encrypted objects keep their own. "
                + "To use the default, grant the access key s3:GetEncryptionConfiguration.");
        }

        Dictionary<string, string> chosen = known.Headers ?? source;
        try
        {
            await upload(chosen);
        }
        catch (S3Exception refusal) when (MayBeAboutEncryption(refusal))
        {
            throw new IOException(
                $"the target refused the copy, which is to be encrypted with {chosen[ContentHeaders.Encryption]} "
                + $"({refusal.Message}); if the encryption is the cause, {Remedy}",
                refusal);
        }

        await ConfirmAsync(key, cancellationToken);
    }

    /// <summary>Whether the target is known to encrypt with SSE-KMS unasked, which gives a copy another ETag.</summary>
    public async Task<bool> HasKmsDefaultAsync(CancellationToken cancellationToken) =>
        (await GetDefaultAsync(cancellationToken)).Headers is { } headers
        && headers[ContentHeaders.Encryption].StartsWith("aws:kms", StringComparison.Ordinal);

    /// <summary>Servers use different codes for a missing key and for a missing feature.</summary>
    private static bool MayBeAboutEncryption(S3Exception refusal) =>
        refusal is { IsTransient: false, RejectsCredentials: false }
        && (refusal.Status is HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented
            || refusal.Code == "AccessDenied");

    private async Task<KnownDefault> GetDefaultAsync(CancellationToken cancellationToken)
    {
        KnownDefault? known = _default;
        if (known is null || Stopwatch.GetElapsedTime(known.ReadAt) > DefaultLife)
        {
            known = await ReadDefaultAsync(cancellationToken);
            _default = known;
        }

        return known;
    }

    private async Task<KnownDefault> ReadDefaultAsync(CancellationToken cancellationToken)
    {
        bool isWithheld = false;
        XElement? setting = null;
        try
        {
            setting = SettingXml.TryParse(await target.Client.FindBucketSettingAsync(
                target.Bucket, BucketSettingTable.Encryption, cancellationToken));
        }
        catch (S3Exception refusal) when (refusal is { IsTransient: false, RejectsCredentials: false })
        {
            // Any other refusal comes from a server that does not have this setting.
            isWithheld = refusal.Status == HttpStatusCode.Forbidden;
        }

        if (setting?.FindText("SSEAlgorithm") is not { Length: > 0 } algorithm)
        {
            return new KnownDefault(null, Stopwatch.GetTimestamp(), isWithheld);
        }

        Dictionary<string, string> headers = new() { [ContentHeaders.Encryption] = algorithm };
        if (setting.FindText("KMSMasterKeyID") is { Length: > 0 } masterKey)
        {
            headers[ContentHeaders.KmsKey] = masterKey;
        }

        return new KnownDefault(headers, Stopwatch.GetTimestamp(), IsWithheld: false);
    }

    /// <summary>Some servers ignore the header. One encrypted copy shows that this one does not.</summary>
    private async Task ConfirmAsync(string key, CancellationToken cancellationToken)
    {
        if (_isConfirmed)
        {
            return;
        }

        try
        {
            S3ObjectDescription? copy = await target.Client.DescribeObjectAsync(target.Bucket, key, cancellationToken);
            if (copy is { IsEncrypted: false })
            {
                // The object stays, because it may be another client's, or the source under another address.
                _isIgnored = true;
                throw new IOException("the target ignores encryption and has stored this copy unencrypted; "
                    + "move the copy elsewhere, or pass --drop encryption");
            }

            _isConfirmed = copy is not null;
        }
        catch (S3Exception denied) when (denied.Status == HttpStatusCode.Forbidden)
        {
            // An access key that may only write has to rely on the target's acceptance of the header.
            _isConfirmed = true;
        }
    }

    private sealed record KnownDefault(Dictionary<string, string>? Headers, long ReadAt, bool IsWithheld);
}
