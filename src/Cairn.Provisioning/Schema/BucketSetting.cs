namespace Cairn.Provisioning.Schema;

/// <summary>A setting of a bucket that is read and replaced as a whole.</summary>
/// <param name="Resource">S3's name for the setting in the query string.</param>
/// <param name="Field">Its field in a declaration.</param>
internal sealed record BucketSetting(string Resource, Field Field)
{
    /// <summary>Whether a bucket that has the setting can never be without it again.</summary>
    public bool IsPermanent { get; init; }

    public string Name => Field.Name;
}
