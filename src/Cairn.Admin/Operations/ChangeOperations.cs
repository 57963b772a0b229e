using System.Globalization;
using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Tells followers of the store what has changed.</summary>
internal static class ChangeOperations
{
    private const int LongestName = 200;

    /// <summary>Pieces of the log for one answer. Where all of them are of other buckets, the answer has a position only.</summary>
    private const int MostPages = 50;

    /// <summary>An answer is complete with the piece that reaches it.</summary>
    private const int EnoughChanges = 1000;

    private static readonly S3Error NoFollower = new(
        "NoSuchFollower",
        StatusCodes.Status404NotFound,
        "The change log has no follower with this name. It was never registered, was removed, or was dropped because it was inactive for "
        + "7 days or too far behind. POST changes/followers registers it again, starting from now.");

    public static async Task<S3Error?> ListFollowersAsync(AdminCall call)
    {
        ObjectResult<IReadOnlyList<ChangeFollower>> followers =
            await call.Services.Store.Changes.ListFollowersAsync(call.Cancellation);
        return followers.IsOk
            ? await call.AnswerAsync([.. followers.Value.Select(Describe)], AdminJson.Default.FollowerReportArray)
            : followers.Error.ToS3();
    }

    public static async Task<S3Error?> FollowAsync(AdminCall call)
    {
        string name = ReadClientName(call, "name");

        // The first follower ends the way back to older releases: not for a bucket whose name is misspelt.
        if (call.Query("bucket") is not null && await FindBucketAsync(call) is { IsOk: false } missing)
        {
            return missing.Error.ToS3();
        }

        if (await call.Services.Store.Changes.AllowAsync(call.Cancellation) is { } problem)
        {
            return S3Error.ServiceUnavailable.Because($"The change log cannot accept followers yet. {problem}");
        }

        ObjectResult<ChangeFollower> taken = await call.Services.Store.Changes.FollowAsync(name, call.Cancellation);
        return taken.IsOk
            ? await call.AnswerAsync(Describe(taken.Value), AdminJson.Default.FollowerReport)
            : taken.Error == ObjectError.Conflict
                ? S3Error.InvalidRequest.Because(
                    $"The store can have at most {ChangeLog.MostFollowers} followers. Remove one with DELETE changes/followers?name=.")
                : taken.Error.ToS3();
    }

    public static async Task<S3Error?> EndAsync(AdminCall call)
    {
        ObjectError error = await call.Services.Store.Changes.EndAsync(ReadName(call, "name"), call.Cancellation);
        return Answer(call, error);
    }

    public static async Task<S3Error?> ConfirmAsync(AdminCall call)
    {
        string follower = ReadClientName(call, "follower");
        long position = ReadPosition(call, "position")
            ?? throw new S3Exception(S3Error.InvalidArgument.Because(
                "The parameter 'position' must be a position returned by GET changes."));
        return Answer(call, await call.Services.Store.Changes.ConfirmAsync(follower, position, call.Cancellation));
    }

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        string follower = ReadName(call, "follower");
        long? position = ReadPosition(call, "after");
        ObjectResult<BucketDescription> bucket = await FindBucketAsync(call);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        if (bucket.Value.Owner.Length > 0)
        {
            return S3Error.AccessDenied.Because("The bucket belongs to another account. Only that account can see its contents.");
        }

        // The prefix is what a condition on s3:prefix sees, so it also limits the answer.
        await call.DemandAsync(bucket.Value.Name, UsageOperations.ListAction);
        string prefix = call.Query("prefix") ?? "";
        List<ChangeReport> changes = [];
        bool isEnd = false;

        // A gap needs no handling here: it only skips what this follower has confirmed, or what one of the store's own has lost.
        ChangeCursor cursor = new(call.Services.Store.Changes, follower, position);
        for (int pages = 0; pages < MostPages && changes.Count < EnoughChanges && !isEnd; pages++)
        {
            ObjectResult<ChangePage> page = await cursor.ReadAsync(call.Cancellation);
            if (!page.IsOk)
            {
                return page.Error == ObjectError.NoSuchDocument ? NoFollower : page.Error.ToS3();
            }

            cursor.AdvanceTo(page.Value.Position);
            isEnd = page.Value.Changes.Count == 0;
            changes.AddRange(page.Value.Changes
                .Where(change => change.Bucket == bucket.Value.Id && change.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(change => Describe(change, bucket.Value.Name)));
        }

        return await call.AnswerAsync(
            new ChangesReport { Position = cursor.Position, IsEnd = isEnd, Changes = changes }, AdminJson.Default.ChangesReport);
    }

    private static ValueTask<ObjectResult<BucketDescription>> FindBucketAsync(AdminCall call) =>
        call.Query("bucket") is { } name && BucketName.IsPossible(name)
            ? call.Services.Store.GetBucketAsync(name, call.Cancellation)
            : ValueTask.FromResult<ObjectResult<BucketDescription>>(ObjectError.NoSuchBucket);

    private static S3Error? Answer(AdminCall call, ObjectError error)
    {
        if (error != ObjectError.None)
        {
            return error == ObjectError.NoSuchDocument ? NoFollower : error.ToS3();
        }

        call.AnswerNothing();
        return null;
    }

    private static string ReadName(AdminCall call, string parameter) =>
        call.Query(parameter) is { Length: <= LongestName } name
            ? name
            : throw new S3Exception(S3Error.InvalidArgument.Because(
                $"The parameter '{parameter}' must be a follower name of at most {LongestName} characters."));

    private static string ReadClientName(AdminCall call, string parameter) =>
        ReadName(call, parameter) is var name && !name.StartsWith(ChangeLog.OwnPrefix, StringComparison.Ordinal)
            ? name
            : throw new S3Exception(S3Error.InvalidArgument.Because(
                $"The parameter '{parameter}' must not begin with {ChangeLog.OwnPrefix}, which is reserved for the store. "
                    + "Choose another name."));

    private static long? ReadPosition(AdminCall call, string parameter) => call.Query(parameter) is not { } text
        ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long position) && position < long.MaxValue
            ? position
            : throw new S3Exception(S3Error.InvalidArgument.Because(
                $"The parameter '{parameter}' must be a position returned by GET changes."));

    private static FollowerReport Describe(ChangeFollower follower) =>
        new() { Name = follower.Name, IsNew = follower.IsNew, Position = follower.Position, Seen = follower.Seen };

    private static ChangeReport Describe(ObjectChange change, string bucket) => new()
    {
        Time = change.Time,
        Kind = change.IsRemoval ? "remove" : change.IsDeleteMarker ? "delete-marker" : "put",
        Bucket = bucket,
        Key = change.Key,
        Version = change.VersionName,
        Ballot = change.Ballot.ToString(),
    };
}
