using Cairn.Tables.Catalog;
using Cairn.Tables.Parsing;
using Cairn.Tables.Queries;

namespace Cairn.Tables.Transactions;

/// <summary>A statement that belongs to the transaction of a session.</summary>
public sealed record SessionRequest(ParsedSql Syntax, TableAccess Access, TableSession Session)
    : QueryRequest(Syntax, Access);
