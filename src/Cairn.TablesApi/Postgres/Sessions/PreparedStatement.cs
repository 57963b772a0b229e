using Cairn.Tables;
using Cairn.Tables.Syntax;
using Cairn.TablesApi.Postgres.Catalog;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>A statement's text and types. It holds no plan and no permission: both are determined again for each execution.</summary>
internal sealed class PreparedStatement
{
    public PreparedStatement(string sql, IReadOnlyList<int> declaredOids)
    {
        List<SqlNode> nodes = SqlNode.Parse(sql);
        Sql = SessionCommands.TranslateShow(nodes) ?? sql;
        Kind = nodes.Count == 0 || SessionCommands.IsCommand(nodes[0].Word) ? null : StatementParser.KindOf(Sql);
        int count = Math.Max(declaredOids.Count, SqlNode.Flatten(nodes).Max(node => node.ParameterNumber) ?? 0);
        ParameterTypes = [.. Enumerable.Range(0, count).Select(index => TypeOf(declaredOids.ElementAtOrDefault(index)))];
    }

    public string Sql { get; }

    /// <summary>The kind, such as "insert". It is null for a session command and for an empty statement.</summary>
    public string? Kind { get; }

    public bool IsQuery => Kind == "select";

    /// <summary>An item is null while its type is unknown.</summary>
    public PostgresType?[] ParameterTypes { get; }

    /// <summary>A hash of the names and types in the last RowDescription, which a client may have cached.</summary>
    public int? DescribedShape { get; set; }

    /// <summary>Splits a query string at its semicolons. A string without statements gives one empty statement.</summary>
    public static List<string> Split(string sql) => sql.Length <= TableLimits.StatementLength
        ? [.. SqlNode.Split(SqlNode.Parse(sql), ";").Where(nodes => nodes.Count > 0)
            .Select(nodes => string.Concat(nodes))
            .DefaultIfEmpty("")]
        : throw new SqlStateException(
            SqlState.LimitExceeded, $"A query can have at most {TableLimits.StatementLength} characters. Send large values as parameters.");

    public StatementTranslator TranslateUnbound() =>
        new(Sql, [.. ParameterTypes.Select((type, index) => Parameter.Read(index + 1, type, value: null, isBinary: false))]);

    /// <summary>Gives the undeclared parameters the types that the engine has found in <see cref="TranslateUnbound"/>.</summary>
    public void InferTypes(IReadOnlyList<string?> engineTypes)
    {
        HashSet<int> arrays = TranslateUnbound().UntypedArrays;
        for (int index = 0; index < ParameterTypes.Length; index++)
        {
            PostgresType? type = engineTypes.ElementAtOrDefault(index) is { } name ? PostgresType.Of(name) : null;
            if (arrays.Contains(index + 1))
            {
                type = PostgresType.Find((type ?? PostgresType.Text).ArrayOid)
                    ?? throw new SqlStateException(SqlState.NotSupported, $"Arrays of {type!.SqlName} are not supported. Use IN instead.");
            }

            ParameterTypes[index] ??= type;
        }
    }

    private static PostgresType? TypeOf(int oid) => oid is 0 or PostgresType.UnknownOid
        ? null
        : PostgresType.Find(oid)
            ?? throw new SqlStateException(SqlState.NotSupported, $"The parameter type with OID {oid} is not supported. Send it as text.");
}
