using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Operator.Resources;

/// <summary>Reads the text of a quantity, which a resource can have as a string or as a number.</summary>
internal sealed class QuantityConverter : JsonConverter<string>
{
    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonElement.ParseValue(ref reader).ToString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);
}
