using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Formats;

/// <summary>A ballot in JSON, written as version ids are.</summary>
internal sealed class BallotConverter : JsonConverter<Ballot>
{
    public override Ballot Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        VersionId.TryParse(reader.GetString(), out VersionId version) ? version.Birth : throw new JsonException("Invalid ballot.");

    public override void Write(Utf8JsonWriter writer, Ballot value, JsonSerializerOptions options) =>
        writer.WriteStringValue(new VersionId(value).ToString());
}
