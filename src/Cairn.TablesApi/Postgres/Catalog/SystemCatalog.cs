using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Queries;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Sessions;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Produces the rows of the system catalogs that a statement reads, as its caller may see them.</summary>
internal static class SystemCatalog
{
    /// <returns>The values that follow the client's parameters.</returns>
    public static async Task<IEnumerable<JsonElement>> ReadAsync(
        StatementTranslator translated, TableCalls calls, SessionState session, Caller caller,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<SystemRelation> relations = translated.Relations;
        QueryRequest request = session.NewRequest("", caller);
        bool needsTables = !relations.All(relation => relation.IsIndependent);
        CatalogListing listing = needsTables ? await calls.Queries.ListAsync(request, cancellationToken) : new([], []);
        List<string> path = needsTables || relations.Any(relation => relation.Name == LookupRelations.PathName)
            ? await calls.Queries.ListPathAsync(request, cancellationToken)
            : [];
        CatalogSnapshot catalog = new(listing, path)
        {
            Access = caller.Access,
            ProcessId = session.ProcessId,
            Settings = session.Settings,
            Assignments = translated.Assignments,
            AskedNames = translated.AskedNames,
        };
        return [.. relations.Select(relation =>
            JsonElement.Parse(JsonText.Encode(JsonText.EncodeText(relation.Rows!(catalog)))))];
    }
}
