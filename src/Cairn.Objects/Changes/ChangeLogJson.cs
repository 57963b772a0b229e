using System.Text.Json.Serialization;

namespace Cairn.Objects.Changes;

[JsonSerializable(typeof(ChangeLogState))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class ChangeLogJson : JsonSerializerContext;
