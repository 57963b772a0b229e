using System.Text.RegularExpressions;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Names;

/// <summary>The namespaces in which a session looks for a table whose name has no namespace, in order.</summary>
/// <param name="Namespaces">Valid names in lower case. They need not exist.</param>
public sealed partial record SearchPath(IReadOnlyList<string> Namespaces)
{
    /// <summary>Every PostgreSQL database has this schema, so clients put it in the path without creating it.</summary>
    public const string PublicNamespace = "public";

    /// <summary>Each namespace can cost a read of the store for every name in a statement.</summary>
    public const int MaxNamespaces = 32;

    /// <summary>The names of the temporary tables, in lower case. They precede all namespaces of the path.</summary>
    public IReadOnlySet<string> TemporaryTables { get; init; } = new HashSet<string>();

    /// <summary>Unqualified names mean what they mean without a path.</summary>
    public bool IsDefault => Namespaces is [TableName.DefaultNamespace] && TemporaryTables.Count == 0;

    /// <summary>
    /// Reads PostgreSQL's list of identifiers, and leaves out those that cannot be namespaces, such as pg_catalog.
    /// </summary>
    /// <param name="text">The value of search_path.</param>
    /// <param name="user">The name that "$user" stands for.</param>
    /// <returns>Null if the list is malformed or too long.</returns>
    public static SearchPath? Parse(string text, string user)
    {
        Match list = IdentifierList().Match(text);
        CaptureCollection names = list.Groups["name"].Captures;
        if (!list.Success || names.Count > MaxNamespaces)
        {
            return null;
        }

        IEnumerable<string> spaces = names.Select(name => name.Value == "$user" ? user : name.Value)
            .Where(TableName.IsValidNamespace)
            .Select(TableName.CheckNamespace);
        return new SearchPath([.. spaces.Distinct()]);
    }

    [GeneratedRegex("""^\s*(?:(?>"(?<name>(?:[^"]|"")*)"|(?<name>[^\s,"]+))\s*(?:,\s*(?=\S)|\z))*\z""")]
    private static partial Regex IdentifierList();
}
