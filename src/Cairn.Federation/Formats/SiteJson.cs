using System.Text.Json.Serialization;

namespace Cairn.Federation.Formats;

/// <summary>Documents and messages. Releases may add fields, and never rename one.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    IgnoreReadOnlyProperties = true,
    RespectNullableAnnotations = true,
    Converters = [typeof(BallotConverter)])]
[JsonSerializable(typeof(Greeting))]
[JsonSerializable(typeof(Roster))]
[JsonSerializable(typeof(Closing))]
[JsonSerializable(typeof(Standing))]
[JsonSerializable(typeof(LedgerEntry))]
[JsonSerializable(typeof(JoinState))]
[JsonSerializable(typeof(StreamCheckpoint))]
[JsonSerializable(typeof(ComparisonCheckpoint))]
[JsonSerializable(typeof(ReformCheckpoint))]
[JsonSerializable(typeof(QuarantinedVersion[]))]
[JsonSerializable(typeof(SiteCalls.Nothing))]
[JsonSerializable(typeof(SiteCalls.Place))]
[JsonSerializable(typeof(SiteCalls.PullRequest))]
[JsonSerializable(typeof(SiteCalls.PullAnswer))]
[JsonSerializable(typeof(SiteCalls.WalkPlace))]
[JsonSerializable(typeof(SiteCalls.LookupRequest))]
[JsonSerializable(typeof(SiteCalls.Fence))]
[JsonSerializable(typeof(SiteCalls.PushRequest))]
[JsonSerializable(typeof(SiteCalls.BytesRequest))]
[JsonSerializable(typeof(SiteCalls.ItemList))]
[JsonSerializable(typeof(SiteCalls.Burial))]
[JsonSerializable(typeof(SiteCalls.Verdict))]
[JsonSerializable(typeof(SiteCalls.Claim))]
[JsonSerializable(typeof(SiteCalls.VoteAnswer))]
[JsonSerializable(typeof(SiteCalls.IntentBytesRequest))]
[JsonSerializable(typeof(SiteCalls.Farewell))]
[JsonSerializable(typeof(Dictionary<ulong, SiteProgress>), TypeInfoPropertyName = "Progresses")]
[JsonSerializable(typeof(MergeTask))]
[JsonSerializable(typeof(MergeTask.MergeResponse))]
internal sealed partial class SiteJson : JsonSerializerContext;
