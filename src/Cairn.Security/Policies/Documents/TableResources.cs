using Cairn.Security.Policies.Actions;

namespace Cairn.Security.Policies.Documents;

/// <summary>Matches tables against resources of the form arn:aws:s3tables:::bucket/BUCKET/table/NAMESPACE/TABLE.</summary>
internal static class TableResources
{
    /// <summary>No table has this name, so only an asterisk matches it.</summary>
    private static readonly string AnyName = new('\uFFFF', 65);

    /// <summary>Returns the last part of an s3tables ARN in lowercase, as table names are stored. Returns null for other text.</summary>
    public static string? FindPath(string text) =>
        text.Split(':', ResourceSet.ArnParts) is ["arn", not "", "s3tables", _, _, { Length: > 0 } path] ? path.ToLowerInvariant() : null;

    /// <summary>Whether a statement applies to the table or namespace of a request.</summary>
    public static bool Include(PolicyStatement statement, AccessRequest request)
    {
        bool isDeny = statement.Effect == PolicyEffect.Deny;
        if (statement is not { Tables: { } tables, Resources: { } objects })
        {
            return isDeny;
        }

        // A Deny for the whole bucket covers its tables, whichever service the ARN names.
        string bucket = $"bucket/{request.TablesBucket ?? AccessRequest.DefaultTablesBucket}";
        if (isDeny && !tables.IsNegated
            && (tables.Includes(bucket, request, isDeny) || objects.Includes(request.AllTables, request, isDeny)))
        {
            return true;
        }

        tables = tables with { Resources = Array.ConvertAll(tables.Resources, table => table.ResolveInLowercase(request)) };
        string start = bucket + "/table/";
        if (request.Key is not (TableActions.SomeTable or TableActions.EveryTable))
        {
            return tables.Includes(start + request.Key, request, isDeny);
        }

        // One allowed table is enough for "some", and one denied table refutes "every".
        if (request.Key == (isDeny ? TableActions.EveryTable : TableActions.SomeTable))
        {
            return tables.IsNegated || tables.Resources.Length > 0;
        }

        return !tables.IsNegated && tables.Includes($"{start}{AnyName}/{AnyName}", request, isDeny);
    }
}
