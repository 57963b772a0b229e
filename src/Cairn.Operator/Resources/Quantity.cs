using System.Text.RegularExpressions;
using k8s.Models;

namespace Cairn.Operator.Resources;

/// <summary>Reads the quantities of Kubernetes, such as 0.5, 250m, 1.5Gi and 1e9.</summary>
internal static partial class Quantity
{
    /// <summary>Returns null unless the text is a quantity between zero and the largest 64-bit integer.</summary>
    public static ResourceQuantity? TryParse(string text)
    {
        if (!Syntax().IsMatch(text))
        {
            return null;
        }

        try
        {
            ResourceQuantity quantity = new(text);
            return quantity.ToDecimal() < long.MaxValue ? quantity : null;
        }
        catch (Exception failure) when (failure is OverflowException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    /// <exception cref="ResourceException">The text is not a quantity.</exception>
    public static ResourceQuantity Parse(string field, string text) =>
        TryParse(text) ?? throw ResourceException.Invalid(field, "Expected a quantity, such as 0.5, 250m or 2Gi.");

    [GeneratedRegex(@"^\+?([0-9]{1,19}(\.[0-9]{0,9})?|\.[0-9]{1,9})([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?\z")]
    private static partial Regex Syntax();
}
