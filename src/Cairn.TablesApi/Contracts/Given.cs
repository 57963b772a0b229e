using Cairn.Tables;

namespace Cairn.TablesApi.Contracts;

/// <summary>Checks that a request has what an operation needs.</summary>
internal static class Given
{
    public static string Text(string? value, string field) =>
        string.IsNullOrEmpty(value) ? throw TableException.Invalid($"The request is missing the field {field}.") : value;

    /// <summary>A list without null in it; a missing list is empty.</summary>
    public static IReadOnlyList<T> List<T>(IReadOnlyList<T>? items, string field) =>
        items?.Any(item => item is null) == true ? throw TableException.Invalid($"An item of {field} is null.") : items ?? [];

    public static string Table(string? name) => string.IsNullOrEmpty(name) ? "default" : name;
}
