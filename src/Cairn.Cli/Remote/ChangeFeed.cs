using Cairn.Client.Admin;

namespace Cairn.Cli.Remote;

/// <summary>Reads the change log of a bucket through the admin API, as one named follower.</summary>
internal sealed class ChangeFeed(AdminClient admin, string bucket, string follower)
{
    /// <summary>Whether the log may lack changes that came after a position. If so, the caller has to list the bucket.</summary>
    /// <remarks>
    /// The store keeps changes only for a follower that it knows, and only after the position that this follower has confirmed.
    /// </remarks>
    /// <param name="known">What the store reports about the follower; null if it does not know it.</param>
    /// <param name="position">The caller has processed all changes up to this position.</param>
    public static bool HasGap(FollowerReport? known, long position) => known is null || known.IsNew || known.Position > position;

    /// <summary>Registers the follower. One that the store knows already keeps its position.</summary>
    public Task<FollowerReport> FollowAsync(CancellationToken cancellationToken) =>
        admin.FollowAsync(follower, bucket, cancellationToken);

    /// <summary>Looks the follower up without registering it. Returns null if the store does not know it.</summary>
    public async Task<FollowerReport?> FindFollowerAsync(CancellationToken cancellationToken) =>
        (await admin.ListFollowersAsync(cancellationToken))
            .FirstOrDefault(known => known.Name == follower);

    /// <summary>Reads the page of changes that comes after a position.</summary>
    public Task<ChangesReport> ReadAsync(long position, CancellationToken cancellationToken) =>
        admin.GetChangesAsync(follower, bucket, position, cancellationToken);

    /// <summary>Allows the store to drop the changes up to a position.</summary>
    public Task ConfirmAsync(long position, CancellationToken cancellationToken) =>
        admin.ConfirmChangesAsync(follower, position, cancellationToken);

    /// <summary>Removes the follower, so that the store keeps no more changes for it.</summary>
    public Task EndAsync(CancellationToken cancellationToken) =>
        admin.EndFollowingAsync(follower, cancellationToken);
}
