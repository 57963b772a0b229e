namespace Cairn.Tables.Engine;

/// <summary>A SELECT as its author wrote it, with the meaning that it has.</summary>
public sealed record DialectText(string Sql, SqlDialect Dialect);
