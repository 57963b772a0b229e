using Cairn.Migration.Sources;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Parses .metadata.bin, which holds all settings of one bucket.</summary>
internal static class BucketMetadata
{
    public static ReadOnlySpan<byte> VersioningEnabled => "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8;

    public static ReadOnlySpan<byte> LockEnabled =>
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>"u8;

    public static SourceBucket Parse(string bucket, byte[] file) => Decoding.Run("The file .metadata.bin", () =>
    {
        Dictionary<string, PackedValue> fields =
            file is [1, 0, 1, 0, .. var map] ? new PackedValue(map).ToMap() : throw new FormatException();
        Dictionary<string, byte[]> settings = [];
        foreach ((string field, PackedValue value) in fields)
        {
            // Fields that only RustFS has are passed on too, so that the migration applies or reports them.
            if (field.ToLowerInvariant().Split("config") is [var name and not "buckettargets", "xml" or "json"] && !value.Bytes.IsEmpty)
            {
                settings[ToSettingName(name)] = value.Bytes.ToArray();
            }
        }

        if (fields.GetValueOrDefault("LockEnabled").IsTrue)
        {
            settings.TryAdd("object-lock", LockEnabled.ToArray());
            settings.TryAdd("versioning", VersioningEnabled.ToArray());
        }

        return new SourceBucket(bucket, fields["Created"].Time, settings);
    });

    private static string ToSettingName(string field) => field switch
    {
        "objectlock" => "object-lock",
        "publicaccessblock" => "publicAccessBlock",
        _ => field,
    };
}
