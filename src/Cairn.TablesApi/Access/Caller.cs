using Cairn.Http.Tables;

namespace Cairn.TablesApi.Access;

/// <param name="Name">Tells callers apart; it is no secret.</param>
/// <param name="May">Whether the caller has a right.</param>
internal sealed record Caller(string Name, Func<TableRight, bool> May)
{
    public static Caller Nobody { get; } = new("", static _ => false);

    /// <summary>Every caller of tables that ask for no key.</summary>
    public static Caller Anybody { get; } = new("anybody", static _ => true);
}
