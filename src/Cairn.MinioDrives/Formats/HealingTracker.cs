namespace Cairn.MinioDrives.Formats;

/// <summary>Parses .healing.bin, in which MinIO records the rebuild of a replaced drive.</summary>
/// <remarks>
/// Releases before August 2024 delete the file at the end of the rebuild. Later ones keep it and set the field
/// Finished, even if they gave up on some items.
/// </remarks>
internal static class HealingTracker
{
    public const string FileName = ".healing.bin";

    /// <summary>Whether the rebuild has ended and left nothing out.</summary>
    public static bool IsComplete(byte[] file) => Decoding.Run($"The file {FileName}", () =>
    {
        Dictionary<string, PackedValue> fields = new PackedValue(file).ToMap();
        return fields.GetValueOrDefault("Finished").IsTrue && fields["ItemsFailed"].Number == 0;
    });
}
