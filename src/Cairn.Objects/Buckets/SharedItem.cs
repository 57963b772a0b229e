using System.Security.Cryptography;
using System.Text;

namespace Cairn.Objects.Buckets;

/// <summary>One item as this site has it.</summary>
/// <param name="Content">What other sites get. It may hold a secret, and is never stored in this form.</param>
/// <param name="Fingerprint">Changes when the content does. It is stored, so it must not help to guess a secret.</param>
public sealed record SharedItem(string Content, string Fingerprint)
{
    /// <summary>The content with its secrets encrypted. A fingerprint of any part of it may be stored.</summary>
    public string Sealed { get; init; } = Content;

    /// <summary>Of the item that says that a bucket exists: the bucket's ID at this site.</summary>
    public ulong? Instance { get; init; }

    /// <summary>An item without a secret; null for null.</summary>
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(content))]
    public static SharedItem? Of(string? content) =>
        content is null ? null : new(content, Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(content))[..16]));

    /// <summary>Without the content.</summary>
    public override string ToString() => Fingerprint;
}
