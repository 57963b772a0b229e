using Cairn.Tables.Engine;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Exports;

/// <summary>COPY (query) TO 's3://bucket/key'. It changes no table.</summary>
internal sealed record ObjectExport(string Query, string Bucket, string Key, ResultFormat Format) : Command;
