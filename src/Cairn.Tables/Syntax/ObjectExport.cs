using Cairn.Tables.Engine;

namespace Cairn.Tables.Syntax;

/// <summary>COPY (query) TO 's3://bucket/key'. It changes no table.</summary>
internal sealed record ObjectExport(string Query, string Bucket, string Key, ResultFormat Format) : Command;
