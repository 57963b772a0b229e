using System.Xml.Linq;

namespace Cairn.Client.Settings;

/// <summary>One row of <see cref="BucketSettingTable"/>.</summary>
/// <param name="Name">S3's name for the setting in the query string, or "quota".</param>
/// <param name="Phase">When a copy of a bucket gets the setting.</param>
public sealed record BucketSettingKind(string Name, SettingPhase Phase)
{
    /// <summary>Whether a bucket can have several configurations, each with an ID, which a GET lists.</summary>
    public bool IsList { get; init; }

    /// <summary>Whether a copy may proceed if it cannot read the setting, which many servers lack.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether no value can grant access, lock objects, or use anything outside the bucket.</summary>
    public bool IsSelfContained { get; init; }

    /// <summary>Recognizes a document that sets something, since servers also return empty ones.</summary>
    internal Func<XElement, bool> IsInUse { get; init; } = static root => root.HasElements;

    /// <summary>Converts a server's response to the document that would create the setting.</summary>
    /// <returns>Null if the bucket does not use the setting. A response that is not XML is returned as it is.</returns>
    public string? FindDocument(string response)
    {
        if (SettingXml.TryParse(response) is not { } root)
        {
            return response;
        }

        // A server that does not know a subresource may list the bucket instead.
        if (root.Name.LocalName == "ListBucketResult" || !IsInUse(root))
        {
            return null;
        }

        return Name == BucketSettingTable.MetadataTables ? MetadataTablesModel.Parse(root).ToDocument() : response;
    }
}
