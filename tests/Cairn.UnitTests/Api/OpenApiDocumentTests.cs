using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Cairn.Http.OpenApi;
using Xunit;

namespace Cairn.UnitTests.Api;

public sealed class OpenApiDocumentTests
{
    private const string Exported = """
        {"properties": {"size": {"type": ["string", "integer"], "pattern": "digits"}, "next": {"type": ["string", "null"]}},
         "required": ["next"]}
        """;

    private static readonly JsonSerializerOptions OmitsNull = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    [Fact]
    public void A_nullable_field_of_a_response_is_optional_if_null_is_omitted() => Assert.Equal(
        """{"properties":{"size":{"type":"integer"},"next":{"type":"string"}},"required":["size"]}""",
        OpenApiDocument.ResponseSchema(JsonNode.Parse(Exported)!, OmitsNull).ToJsonString());

    [Fact]
    public void Every_field_of_a_response_is_required_if_null_is_written() => Assert.Equal(
        """{"properties":{"size":{"type":"integer"},"next":{"type":["string","null"]}},"required":["size","next"]}""",
        OpenApiDocument.ResponseSchema(JsonNode.Parse(Exported)!, JsonSerializerOptions.Default).ToJsonString());

    [Fact]
    public void A_reference_is_replaced_with_its_target()
    {
        JsonNode schema = JsonNode.Parse("""{"properties": {"a": {"type": "string"}, "b": {"$ref": "#/properties/a"}}}""")!;
        Assert.Equal(
            """{"application/json":{"schema":{"properties":{"a":{"type":"string"},"b":{"type":"string"}}}}}""",
            OpenApiDocument.Content(schema, "application/json").ToJsonString());
    }
}
