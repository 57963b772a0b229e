using System.Text;
using k8s.Models;

namespace Cairn.Operator.Resources;

internal static class SecretValues
{
    /// <summary>Returns the value of a key, or null if it is missing or empty.</summary>
    public static string? FindText(this V1Secret secret, string key) =>
        secret.Data is { } values && values.TryGetValue(key, out byte[]? value) && value is [_, ..] ? Encoding.UTF8.GetString(value) : null;
}
