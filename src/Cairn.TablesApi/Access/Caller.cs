using Cairn.Http.Tables;
using Cairn.Tables.Catalog;

namespace Cairn.TablesApi.Access;

/// <param name="Name">Tells callers apart; it is no secret.</param>
/// <param name="May">Whether the caller has a right.</param>
internal sealed record Caller(string Name, Func<TableRight, bool> May)
{
    public static Caller Nobody { get; } = new("", static _ => false);

    /// <summary>Every caller of tables that ask for no key.</summary>
    public static Caller Anybody { get; } = new("anybody", static _ => true);

    public TableAccess Access { get; } = new(Name, (action, _, table) => May(action switch
    {
        TableAction.Read => TableRight.Read,
        TableAction.Write or TableAction.Create when table is not null => TableRight.Write,
        _ => TableRight.Manage,
    }));
}
