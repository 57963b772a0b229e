using System.Text.Json.Serialization;
using Cairn.Objects.Formation;

namespace Cairn.Server.Inspection;

/// <summary>Generated serialization of the findings.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(List<DriveInspection>))]
[JsonSerializable(typeof(List<ReviewedDrive>))]
[JsonSerializable(typeof(List<RepairedDrive>))]
[JsonSerializable(typeof(ReformPlan))]
internal sealed partial class InspectionJson : JsonSerializerContext;
