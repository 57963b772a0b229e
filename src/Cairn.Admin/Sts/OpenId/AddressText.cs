using System.Text.RegularExpressions;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>Makes a provider's addresses fit for the log: their queries may hold a key.</summary>
internal static partial class AddressText
{
    /// <param name="text">An address, or a message that may quote some.</param>
    public static string HideQueries(string text) => Query().Replace(text, "?...");

    [GeneratedRegex(@"\?\S+")]
    private static partial Regex Query();
}
