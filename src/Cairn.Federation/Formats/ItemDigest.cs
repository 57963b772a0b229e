using System.Security.Cryptography;
using System.Text;

namespace Cairn.Federation.Formats;

/// <summary>Summarizes the stamps of all items of a site, for its greetings.</summary>
/// <remarks>Compatibility: the receiver computes it too, so all releases must agree on the formula.</remarks>
internal static class ItemDigest
{
    public static string Compute(IEnumerable<KeyValuePair<string, ItemStamp>> stamps)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach ((string name, ItemStamp stamp) in stamps.OrderBy(item => item.Key, StringComparer.Ordinal))
        {
            string line = FormattableString.Invariant($"{name}\0{stamp.Ticks} {stamp.Site}\0");
            hash.AppendData(Encoding.UTF8.GetBytes(line));
        }

        return Convert.ToBase64String(hash.GetHashAndReset()[..12]);
    }
}
