using Cairn.Http.Audit;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Tables;

/// <summary>The routes of a node's tables, as far as the store's own ports need to know them.</summary>
/// <param name="FindRight">Takes method, path and whether it is for the catalog. Null: there is no such route.</param>
/// <param name="HandleAsync">Answers a request, its errors too.</param>
/// <param name="UseAudit">Is told what records the calls to the tables' own ports, if the node has an audit log.</param>
/// <param name="UseUsers">Lets the users of the store sign in on the tables' own ports.</param>
public sealed record TableRoutes(
    Func<string, string, bool, TableRight?> FindRight, Func<HttpContext, TableRequest, Task> HandleAsync,
    Action<Action<TableCallRecord>> UseAudit, Action<StoreUsers> UseUsers)
{
    /// <summary>Says why this node cannot serve its tables now; null if it can.</summary>
    public Func<Task<string?>> FindProblemAsync { get; init; } = static () => Task.FromResult<string?>(null);
}
