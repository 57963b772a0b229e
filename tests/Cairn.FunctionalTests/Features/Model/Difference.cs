using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>What has changed in a bucket between two views, and the properties that hold for every step.</summary>
internal sealed class Difference(BucketView before, BucketView after)
{
    public BucketView Before => before;

    public BucketView After => after;

    public SeenVersion[] Added { get; } = Array.FindAll(after.Versions, version => before.Find(version) is null);

    public SeenVersion[] Removed { get; } = Array.FindAll(before.Versions, version => after.Find(version) is null);

    /// <summary>The new states of the versions whose tags, locks or other properties have changed.</summary>
    public SeenVersion[] Amended { get; } =
        Array.FindAll(after.Versions, version => before.Find(version) is { } old && old with { IsLost = version.IsLost } != version);

    /// <summary>The versions that were lost, and whose content has been stored again.</summary>
    public IEnumerable<SeenVersion> Repaired =>
        after.Versions.Where(version => !version.IsLost && before.Find(version) is { IsLost: true });

    public string[] Keys => [.. Added.Concat(Removed).Concat(Amended).Select(version => version.Key).Distinct()];

    public void Check(string store, Permit permit)
    {
        foreach (SeenVersion added in Added)
        {
            Assert.True(permit.MayAdd(added), $"{store}: {added} has appeared, but nobody has written it.");
        }

        foreach (SeenVersion removed in Removed)
        {
            bool isReplaced = permit.MayReplace && removed.IsNull && before.Versioning != BucketView.Enabled
                && Added.Any(added => added.IsNull && added.Key == removed.Key);
            Assert.False(removed.IsLocked && !permit.MayUnlock(removed), $"{store}: {removed} is gone in spite of its lock.");
            Assert.True(isReplaced || permit.MayRemove(removed), $"{store}: {removed} is gone, but nobody has deleted it.");
        }

        foreach (SeenVersion amended in Amended)
        {
            SeenVersion old = before.Find(amended)!;

            // A listing cannot tell two null versions apart that have the same content and are written in the same second.
            if (amended.IsNull && amended.Write == old.Write && permit.MayAdd(amended))
            {
                continue;
            }

            bool isIntact = amended.Write == old.Write && amended.Encryption == old.Encryption
                && (old.RetainUntil is null || amended.RetainUntil >= old.RetainUntil);
            Assert.True(isIntact && permit.MayAmend(amended), $"{store}: {old} has turned into {amended}.");
        }

        foreach (SeenVersion lost in after.Versions.Where(version => version.IsLost && before.Find(version)?.IsLost != true))
        {
            Assert.True(permit.MayLose(lost), $"{store}: {lost} cannot be read.");
        }

        Assert.True(
            before.Versions.Select(version => version.Listed).Except(Removed.Select(version => version.Listed))
                .SequenceEqual(after.Versions.Except(Added).Select(version => version.Listed)),
            $"{store}: the order of the versions has changed.");
        Assert.True(
            permit.MayChangeSettings || after with { Versions = before.Versions } == before,
            $"{store}: the bucket's settings have changed.");
        Assert.True(after.HasObjectLock || !before.HasObjectLock, $"{store}: the bucket has lost its object lock.");
    }

    public override string ToString() => string.Join(", ", (string[])
    [
        .. Added.Select(version => $"+{version}"),
        .. Removed.Select(version => $"-{version}"),
        .. Amended.Select(version => $"~{version}"),
    ]);
}
