using System.Globalization;
using Cairn.Admin.Calls;
using Cairn.Admin.Identities;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.SigV4;
using Cairn.S3.Requests;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Links to single objects, for people who have no access key.</summary>
/// <remarks>
/// Method: each link is signed with an access key of its own, which belongs to whoever made the link and may read this one object. So it
/// can be ended alone. It also ends with its maker's rights and credential, but outlives a session of the console.
/// </remarks>
internal static class ShareOperations
{
    /// <summary>On the object: whoever may read it may give it away.</summary>
    public const string Action = "s3:GetObject";

    /// <summary>AWS's bound for signed links.</summary>
    private const int MostSeconds = 604_800;

    /// <summary>All are in one document with the users, which every change writes anew.</summary>
    private const int MostShares = 2_000;

    public static async Task<S3Error?> CreateAsync(AdminCall call)
    {
        ShareRequest request = await call.ReadAsync(AdminJson.Default.ShareRequest);
        if (call.Services.PublicAddress?.For(call.Request.Request) is not { } address)
        {
            return S3Error.NotImplemented.Because("This server cannot create links because it does not know its public address.");
        }

        if (request is not { Bucket.Length: > 0, Key.Length: > 0, Seconds: > 0 and <= MostSeconds })
        {
            return S3Error.InvalidRequest.Because(string.Create(
                CultureInfo.InvariantCulture, $"Specify a bucket, a key and a lifetime of 1 to {MostSeconds} seconds (7 days)."));
        }

        if (call.Author.Identity.IsFederated)
        {
            return S3Error.NotImplemented.Because(
                "Roles and users from an identity provider cannot create share links. Ask a local user.");
        }

        SharePolicy policy = new(request.Bucket, request.Key, VersionName.Normalize(request.Version));
        if (request.Version is not null && policy.Version is null)
        {
            return S3Error.InvalidArgument.Because("Invalid version id specified");
        }

        BucketRef bucket = await call.DemandAsync(policy.Bucket, policy.Key, policy.Version, policy.Action);
        ObjectResult<ObjectDescription> found =
            await VersionName.DescribeAsync(call.Services.Store, bucket, policy.Key, policy.Version, call.Cancellation);
        if (!found.IsOk)
        {
            return found.Error.ToS3();
        }

        // Answers and signatures have whole seconds.
        DateTimeOffset now = DateTimeOffset.FromUnixTimeSeconds(call.Request.Time.GetUtcNow().ToUnixTimeSeconds());
        SessionOrigin? session = call.Author.Identity.Session;
        string maker = session?.Parent ?? call.Author.Credential.AccessKey;
        DateTimeOffset?[] ends =
        [
            now.AddSeconds(request.Seconds),
            session is { IsOfConsole: false } ? session.Expires : null,
            (await call.ReadIdentitiesAsync()).State.AccessKeys.GetValueOrDefault(maker)?.Expires,
        ];
        var key = new AccessKeyRecord
        {
            Owner = OwnerOf(call.Author),
            Policy = policy.ToJson(),
            Expires = ends.Min(),
            MadeWith = maker,
            Description = "A link to an object",
        };
        string name = call.NewAccessKey();
        string secret = IdentityCalls.NewSecretKey();
        await call.ChangeAsync(edit => Add(edit, name, secret, key));
        string url = Sign(address, policy, new SigV4Signer(name, secret, call.Request.Options.Region), now, request.Seconds);
        return await call.AnswerAsync(
            new ShareReceipt(name, url, key.Expires!.Value), AdminJson.Default.ShareReceipt, StatusCodes.Status201Created);
    }

    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        if (call.Query("bucket") is not { } bucket || call.Query("key") is not { } key)
        {
            return S3Error.InvalidRequest.Because("Specify the object with ?bucket= and &key=.");
        }

        await call.DemandAsync(bucket, key, version: null, Action);
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        DateTimeOffset now = call.Request.Time.GetUtcNow();
        ShareReport[] shares =
        [
            .. directory.State.AccessKeys
                .Where(pair => pair.Value.Policy is not null && directory.FindSigner(pair.Key, now) is not null)
                .Select(pair => (Id: pair.Key, Share: pair.Value, Policy: SharePolicy.Find(pair.Value)))
                .Where(found => found.Policy is { } policy && policy.Bucket == bucket && policy.Key == key)
                .OrderBy(found => found.Share.Expires)
                .Select(found => new ShareReport(
                    found.Id, bucket, key, found.Policy!.Version, found.Share.Expires ?? DateTimeOffset.MaxValue, found.Share.Created)),
        ];
        return await call.AnswerAsync(new ShareList(shares), AdminJson.Default.ShareList);
    }

    public static async Task<S3Error?> EndAsync(AdminCall call)
    {
        if (call.Query("id") is not { } id)
        {
            return S3Error.InvalidRequest.Because("Specify the link with ?id=.");
        }

        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        if (!directory.State.AccessKeys.TryGetValue(id, out AccessKeyRecord? key) || SharePolicy.Find(key) is null)
        {
            return new S3Error("NoSuchShare", StatusCodes.Status404NotFound, $"There is no link {id}.");
        }

        if (key.Owner != OwnerOf(call.Author))
        {
            call.Demand("admin:RemoveServiceAccount");
        }

        return await call.ChangeAndAnswerAsync(edit => KeyChanges.Remove(edit, id));
    }

    private static string OwnerOf(Signer author) => author.Identity.Kind == IdentityKind.Root ? "" : author.Identity.Name;

    private static IdentityProblem? Add(IdentityEdit edit, string name, string secret, AccessKeyRecord key)
    {
        edit.IsNewLink = true;
        string[] shares = [.. edit.State.AccessKeys.Where(pair => SharePolicy.Find(pair.Value) is not null).Select(pair => pair.Key)];
        string[] ended = [.. shares.Where(share => edit.State.AccessKeys[share].Expires <= edit.ExpiryTime)];
        Array.ForEach(ended, share => edit.State.AccessKeys.Remove(share));
        return shares.Length - ended.Length >= MostShares
            ? new IdentityProblem(
                IdentityError.TooMany,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"The limit of {MostShares:N0} links has been reached. Revoke some, or wait until they expire."))
            : KeyChanges.Add(edit, name, secret, key);
    }

    private static string Sign(Uri address, SharePolicy policy, SigV4Signer signer, DateTimeOffset now, int seconds)
    {
        string path = $"/{policy.Bucket}/{PercentEncoding.Encode(policy.Key, keepSlash: true)}";
        string query = signer.Presign(
            new SignableRequest
            {
                Method = "GET",
                Path = path,
                Query = policy.Version is null ? "" : $"versionId={PercentEncoding.Encode(policy.Version, keepSlash: false)}",
                Headers = [new("host", address.Authority)],
                PayloadHash = "UNSIGNED-PAYLOAD",
            },
            now,
            TimeSpan.FromSeconds(seconds));
        return $"{address.GetLeftPart(UriPartial.Authority)}{path}?{query}";
    }
}
