using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>A bucket, its versioning and its tags.</summary>
public sealed record BucketDescription
{
    public required string Name { get; init; }

    public required BucketId Id
    {
        get;
        init
        {
            field = value;
            SettingsDocument = BucketSettingsCatalog.NameOf(value);
        }
    }

    public required DateTimeOffset Created { get; init; }

    /// <summary>The account that the bucket belongs to; empty: the store's own. It never changes.</summary>
    public string Owner { get; init; } = "";

    public BucketVersioning Versioning { get; init; }

    /// <summary>Null: its versions cannot be locked. Otherwise versioning is enabled, and stays so.</summary>
    public BucketLock? Lock { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>
    /// The record cannot be parsed, so the owner, versioning, lock and tags are unknown. The ID is 0 if it is unknown
    /// too. Only listings return such a bucket, so that no caller takes it for deleted.
    /// </summary>
    public bool IsUnparsable { get; init; }

    /// <summary>Where its other settings are. Made with the bucket, because every request looks there.</summary>
    internal string SettingsDocument { get; private init; } = "";

    /// <summary>Names this bucket, and no later one of the same name.</summary>
    public BucketRef ToRef() => new(Name, Id);
}
