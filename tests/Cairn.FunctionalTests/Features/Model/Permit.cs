namespace Cairn.FunctionalTests.Features.Model;

/// <summary>What a step may have changed in a bucket. By default, that is nothing.</summary>
internal sealed record Permit
{
    public static Permit Nothing { get; } = new();

    public Func<SeenVersion, bool> MayAdd { get; init; } = _ => false;

    /// <summary>A locked version also needs <see cref="MayUnlock"/>.</summary>
    public Func<SeenVersion, bool> MayRemove { get; init; } = _ => false;

    public Func<SeenVersion, bool> MayUnlock { get; init; } = _ => false;

    /// <summary>Covers tags and locks. It receives the new state of the version.</summary>
    public Func<SeenVersion, bool> MayAmend { get; init; } = _ => false;

    public Func<SeenVersion, bool> MayLose { get; init; } = _ => false;

    /// <summary>Whether a new null version may replace the former one, as it does unless versioning is enabled.</summary>
    public bool MayReplace { get; init; } = true;

    public bool MayChangeSettings { get; init; }

    /// <summary>Selects the keys whose known versions are read again. The empty key stands for the bucket's settings.</summary>
    public Func<string, bool> Reread { get; init; } = _ => true;

    public ChangeOrigin Origin { get; init; }

    /// <summary>Permits what a client's DELETE of the selected keys does, in addition to the rest.</summary>
    public Permit WithDeletes(BucketView before, Func<string, bool> selects) => this with
    {
        MayAdd = added => MayAdd(added) || (added.IsMarker && selects(added.Key)),
        MayRemove = removed => MayRemove(removed) || (before.Versioning.Length == 0 && selects(removed.Key)),
    };
}
