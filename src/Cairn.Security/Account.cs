using System.Diagnostics.CodeAnalysis;

namespace Cairn.Security;

/// <summary>Who owns buckets and users; S3 names an account in two ways.</summary>
/// <remarks>Each name follows from the other one, so that nobody has to look up the account of a bucket or of a grant.</remarks>
/// <param name="Id">Twelve digits, as policies and ARNs name it.</param>
/// <param name="CanonicalId">64 hexadecimal digits, as access control lists name it.</param>
public sealed record Account(string Id, string CanonicalId)
{
    public const string StoreId = "000000000000";

    public const string StoreCanonicalId = "6361697274686520726f6f74206163636f756e74206f66207468652073746f72";

    /// <summary>The bytes of "cairn store account "; those of the digits of the id follow.</summary>
    private const string CanonicalStart = "636169726e2073746f7265206163636f756e7420";

    /// <summary>The account of the store itself: the root credential and its users belong to it.</summary>
    public static Account Store { get; } = new(StoreId, StoreCanonicalId);

    /// <summary>Whether it is the store's own.</summary>
    public bool IsStore => ReferenceEquals(this, Store) || Id == StoreId;

    /// <summary>The account of an id.</summary>
    /// <param name="id">Twelve digits; empty stands for the store's own.</param>
    public static Account Of(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length == 0 || id == StoreId ? Store : new Account(id, CanonicalStart + string.Concat(id.Select(digit => "3" + digit)));
    }

    public static bool IsId([NotNullWhen(true)] string? text) =>
        text?.Length == StoreId.Length && !text.AsSpan().ContainsAnyExceptInRange('0', '9');

    /// <summary>The account of a canonical id; null when no account can have it.</summary>
    public static Account? FindCanonical(string? text)
    {
        if (text == StoreCanonicalId)
        {
            return Store;
        }

        char[][] digits = text?.StartsWith(CanonicalStart, StringComparison.Ordinal) == true
            ? [.. text[CanonicalStart.Length..].Chunk(2)]
            : [];
        return digits.Length == StoreId.Length && digits.All(static digit => digit is ['3', >= '0' and <= '9'])
            ? Of(string.Concat(digits.Select(static digit => digit[1])))
            : null;
    }
}
