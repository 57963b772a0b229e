using System.Text;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Replicates the home bucket to the far one, and resyncs it. <see cref="Outbox"/> is the model.</summary>
internal class ReplicationFeature : Feature
{
    private bool _sendsExisting;

    public override string[] Covers =>
        ["s3 PutBucketReplication", "admin SetRemoteTarget", "admin ResyncRemoteTarget", "job replication:...", "job changes"];

    public override int StepCount => 3;

    protected virtual ModelStore Source => Home;

    private ModelStore Target => Run.GetOther(Source);

    public override void Configure()
    {
        _sendsExisting = Run.Chance(50);
        Source.Outbox.SendsDeletes = Run.Chance(60);
    }

    /// <summary>In half of the seeds, the rule is older than the first backup.</summary>
    public override Task StartAsync() => Run.Chance(50) ? StepAsync() : Task.CompletedTask;

    public override async Task<bool> StepAsync()
    {
        if (Source.Outbox.Arn is null)
        {
            await Deliveries.RunAsync(Run, AddRuleAsync);
        }
        else
        {
            await Deliveries.RunAsync(Run, Run.Chance(30) ? ResyncAsync : null);
        }

        return true;
    }

    public override Task FinishAsync() => Source.Outbox.Arn is null ? Task.CompletedTask : Deliveries.RunAsync(Run);

    private static string Switch(string name, bool isOn) => $"<{name}><Status>{(isOn ? "Enabled" : "Disabled")}</Status></{name}>";

    private async Task AddRuleAsync()
    {
        Run.Log($"{Source}: replicate; existing objects {_sendsExisting}, deletes {Source.Outbox.SendsDeletes}");
        RemoteTargetRequest request = new()
        {
            Address = Target.Inbound.Address + FeatureRun.Bucket,
            AccessKey = Target.Owner.AccessKey,
            SecretKey = Target.Owner.SecretKey,
        };
        string arn = (await Source.Admin.SetRemoteTargetAsync(FeatureRun.Bucket, request, default)).Arn;
        string document = $"<ReplicationConfiguration><Rule><Status>Enabled</Status><Destination><Bucket>{arn}</Bucket></Destination>"
            + Switch("ExistingObjectReplication", _sendsExisting)
            + Switch("DeleteMarkerReplication", Source.Outbox.SendsDeletes)
            + Switch("DeleteReplication", Source.Outbox.SendsDeletes)
            + "</Rule></ReplicationConfiguration>";
        await Source.Client.PutBucketSettingAsync(FeatureRun.Bucket, "replication", Encoding.UTF8.GetBytes(document), default);
        Source.Outbox.Arn = arn;
        if (_sendsExisting)
        {
            Source.Outbox.NoteComparison(Source.View, Target.View);
        }
    }

    private Task ResyncAsync()
    {
        Run.Log($"{Source}: resync");
        Source.Outbox.NoteComparison(Source.View, Target.View);
        return Source.Admin.ResyncRemoteTargetAsync(Source.Outbox.Arn!, default);
    }
}
