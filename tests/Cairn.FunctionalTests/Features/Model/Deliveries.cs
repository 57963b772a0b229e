using Cairn.Client.Admin;
using Cairn.Delivery.Replication;
using Cairn.FunctionalTests.Damage;
using Cairn.Objects.Store;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Lets replication catch up in both directions, and checks what it has done.</summary>
/// <remarks>
/// Purpose: between two deliveries, the link is so slow that no request arrives. Changes therefore wait while other features act on
/// them, and the model needs no concurrency.
/// </remarks>
internal static class Deliveries
{
    /// <param name="run">The seed.</param>
    /// <param name="whileOpen">Runs first, while the stores can reach each other.</param>
    public static async Task RunAsync(FeatureRun run, Func<Task>? whileOpen = null)
    {
        run.Log("replication catches up");
        foreach (ModelStore store in run.Stores)
        {
            await QuotasFeature.LiftAsync(run, store);
            foreach (SeenVersion own in run.GetOther(store).View.CurrentObjects)
            {
                await ClientWrite.AwaitNewSecondAsync(store, own.Key, own.Write);
            }
        }

        await Task.WhenAll(run.Stores.Select(store => store.AwaitLogAsync()));
        Array.ForEach(run.Stores, store => store.Inbound.Open());
        await (whileOpen?.Invoke() ?? Task.CompletedTask);
        string[][] named = await Task.WhenAll(run.Stores.Select(store => AwaitStatusAsync(run, store)));
        Array.ForEach(run.Stores, store => store.Inbound.Close());

        (ModelStore home, ModelStore far) = (run.Home, run.Far);
        Permit toFar = home.Outbox.Permit(home.View, far.View, far.Outbox);
        Permit toHome = far.Outbox.Permit(far.View, home.View, home.Outbox);
        Difference atFar = await far.ExpectAsync(toFar);
        Difference atHome = await home.ExpectAsync(toHome);
        home.Outbox.CheckDelivery(atHome.Before, atFar, far.Outbox, named[0]);
        far.Outbox.CheckDelivery(atFar.Before, atHome, home.Outbox, named[1]);
        home.Outbox.EndDelivery(home.Outbox.Arn is null ? [] : [.. atHome.Keys, .. named[0]]);
        far.Outbox.EndDelivery(far.Outbox.Arn is null ? [] : [.. atFar.Keys, .. named[1]]);
    }

    /// <summary>The state "failing" hides a listing, so the checkpoint is asked.</summary>
    private static async Task<bool> IsListingAsync(ModelStore store)
    {
        ObjectStore objects = store.Node.Parts.Store;
        RemoteTarget target =
            Assert.Single((await RemoteTargets.FindAllAsync(objects, default)).Demand(), one => one.Arn == store.Outbox.Arn);
        var state =
            ReplicationCheckpoint.Of((await objects.Documents.ReadAsync(ReplicationCheckpoint.NameOf(target.Id), default)).Document);
        return state.IsListing || state.Resyncs != target.Resyncs || state.Rules.Length == 0;
    }

    /// <returns>The keys that the status names as not sent.</returns>
    private static async Task<string[]> AwaitStatusAsync(FeatureRun run, ModelStore store)
    {
        if (store.Outbox.Arn is null)
        {
            return [];
        }

        RemoteTargetReport report = null!;
        await Waiting.UntilAsync(async () =>
        {
            bool isListing = await IsListingAsync(store);
            report = Assert.Single(await store.Admin.ListRemoteTargetsAsync(default), target => target.Arn == store.Outbox.Arn);
            bool isDone = !isListing && report is { State: not ("listing" or "unused"), Error: null, WaitingSince: null };
            return isDone ? null : $"{store}: replication does not catch up: {report}";
        });
        run.Log($"      {store}: {report.State} {string.Join(' ', report.Refused)} {string.Join(' ', report.HeldKeys)}");
        Assert.All(report.Refused.Keys, key => Assert.True(
            store.View[key].Any(own => own.IsLost) || run.GetOther(store).View.FindCurrent(key)?.Encryption == SeenVersion.CustomerKey
                || store.Outbox.IsRefused(key),
            $"{store}: replication refuses {key}."));
        store.Outbox.NoteRefused(report.Refused.Keys);
        return [.. report.Refused.Keys, .. report.HeldKeys];
    }
}
