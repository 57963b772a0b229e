namespace Cairn.Objects.Records;

/// <summary>Another access control list for a version.</summary>
/// <param name="Acl">As in ObjectDescription.Acl; null takes the list away.</param>
public sealed record AclChange(string? Acl)
{
    /// <summary>The owner that the version must have, as in ObjectDescription.Owner.</summary>
    public string? Owner { get; init; }

    /// <summary>The list that the version must have now; null: any, or none.</summary>
    public string? Present { get; init; }

    /// <summary>The tags that it must have now; null: any, or none.</summary>
    public IReadOnlyList<KeyValuePair<string, string>>? PresentTags { get; init; }
}
