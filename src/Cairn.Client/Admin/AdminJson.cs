using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Client.S3;

namespace Cairn.Client.Admin;

/// <summary>Generated serialization of what the admin API takes and answers.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(BackupReport))]
[JsonSerializable(typeof(S3MetadataStatus))]
[JsonSerializable(typeof(BucketsReport))]
[JsonSerializable(typeof(CapacityReport))]
[JsonSerializable(typeof(ChangeReport))]
[JsonSerializable(typeof(ChangesReport))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(EncryptionStatus))]
[JsonSerializable(typeof(EventTargetReport[]))]
[JsonSerializable(typeof(RemoteTargetReport[]))]
[JsonSerializable(typeof(RemoteTargetRequest))]
[JsonSerializable(typeof(FollowerReport))]
[JsonSerializable(typeof(FollowerReport[]))]
[JsonSerializable(typeof(HealReport))]
[JsonSerializable(typeof(LostReport))]
[JsonSerializable(typeof(HealRequest))]
[JsonSerializable(typeof(LayoutChangeRequest))]
[JsonSerializable(typeof(LayoutPlanReport))]
[JsonSerializable(typeof(LayoutReport))]
[JsonSerializable(typeof(LifecycleForecast))]
[JsonSerializable(typeof(MetricHistory))]
[JsonSerializable(typeof(MigrationRecord))]
[JsonSerializable(typeof(PrefixReport))]
[JsonSerializable(typeof(QuotaSetting))]
[JsonSerializable(typeof(ReadinessReport))]
[JsonSerializable(typeof(RestartReceipt))]
[JsonSerializable(typeof(RotationStatus))]
[JsonSerializable(typeof(ShareList))]
[JsonSerializable(typeof(ShareReceipt))]
[JsonSerializable(typeof(ShareRequest))]
[JsonSerializable(typeof(VerdictReport))]
public sealed partial class AdminJson : JsonSerializerContext;
