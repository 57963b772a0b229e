using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.IcebergRest;

/// <summary>A complete answer of Iceberg's REST catalog: the HTTP status, and JSON or nothing.</summary>
public sealed record CatalogAnswer(int Status, byte[] Body)
{
    internal static CatalogAnswer Empty { get; } = new(204, []);

    public static CatalogAnswer Error(int status, string type, string message) =>
        new(status, JsonText.Encode(new { Error = new { Message = message, Type = type, Code = status } }));

    internal static CatalogAnswer Listing(IEnumerable<TableName> names) => new(
        200, JsonText.Encode(new { Identifiers = names.Select(name => new { Namespace = name.Namespace.Split('.'), Name = name.Table }) }));

    internal static CatalogAnswer Of(JsonNode body) => new(200, Encoding.UTF8.GetBytes(body.ToJsonString()));
}
