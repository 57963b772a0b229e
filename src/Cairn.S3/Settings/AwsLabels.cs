namespace Cairn.S3.Settings;

/// <summary>Which of AWS's storage classes and KMS key IDs a node accepts as labels.</summary>
/// <remarks>This decides only about new requests. Stored labels are always shown, and stored transitions run.</remarks>
public enum AwsLabels
{
    /// <summary>No label is accepted.</summary>
    Off,

    /// <summary>Key IDs, and the classes whose objects AWS serves without a restore.</summary>
    Instant,

    /// <summary>Also the archive classes. This is only for tests, because tools skip such objects.</summary>
    All,
}
