using System.Text.Json.Serialization;
using Cairn.Migration.Runs;

namespace Cairn.Cli.Commands.Migrate;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(MigrationPlan))]
[JsonSerializable(typeof(Finding))]
[JsonSerializable(typeof(MigrationReport))]
internal sealed partial class MigrationJson : JsonSerializerContext;
