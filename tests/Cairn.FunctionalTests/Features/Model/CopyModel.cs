using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>The model of a command that gives a bucket the current objects of another bucket or of a backup.</summary>
internal static class CopyModel
{
    /// <summary>Whether the manual gives a command a reason to fail: a quota, or an object that it cannot read.</summary>
    public static bool MayFail(BucketView source, BucketView target) =>
        target.IsFull || source.CurrentObjects.Concat(target.CurrentObjects).Any(current => !current.CanBeCopied);

    public static Permit Permit(BucketView source, BucketView target, bool deletes) =>
        new Permit { MayAdd = added => added.IsCopyOf(source.FindCurrent(added.Key)) }
            .WithDeletes(target, key => deletes && source.FindCurrent(key) is null);

    /// <summary>Checks a copy that has reported success.</summary>
    /// <param name="source">What was copied.</param>
    /// <param name="target">The result.</param>
    /// <param name="deletes">Whether other objects were to be deleted.</param>
    /// <param name="isEnough">Whether the target's object, which it receives first, is enough for that of the source.</param>
    public static void Check(BucketView source, BucketView target, bool deletes, Func<SeenVersion, SeenVersion, bool> isEnough)
    {
        foreach (string key in FeatureRun.Keys)
        {
            SeenVersion? copy = target.FindCurrent(key);
            if (source.FindCurrent(key) is { } original)
            {
                Assert.True(copy is not null && isEnough(copy, original), $"The command has succeeded, but {original} is {copy} now.");
            }
            else
            {
                Assert.True(copy is null || !deletes, $"The command has succeeded, but has not deleted {copy}.");
            }
        }
    }
}
