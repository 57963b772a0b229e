using System.Net;
using Cairn.Client.S3;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Cairn.Operator.Stores.Planning;
using k8s.Autorest;

namespace Cairn.Operator.Stores;

/// <summary>One pass over a Store: it observes, asks the planner, and carries out one action.</summary>
/// <remarks>Failure: the checkpoint is saved before any action that relies on it. See: docs/design/store-operator.md.</remarks>
internal sealed class StorePass
{
    public const string UpToDate = "UpToDate";

    // Healing and layout changes cannot be watched. Every restart waits several times, so a longer period would add up.
    private static readonly TimeSpan BusyPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(10);

    private readonly Reconciliation _pass;
    private readonly StoreSpec _spec;
    private readonly PodSettings _desired;
    private readonly string _revision;
    private readonly StoreNames _names;
    private readonly StoreObjects _objects;
    private StoreStatus _status;

    public StorePass(Reconciliation pass)
    {
        _pass = pass;
        _spec = pass.Resource.ReadSpec<StoreSpec>();
        _desired = pass.Resource.ReadSpec<PodSettings>();
        _revision = _desired.ComputeRevision();
        _names = new(pass.Resource.Namespace, pass.Resource.Name);
        _objects = new(pass.Kubernetes, pass.Resource, _names);
        _status = pass.Resource.ReadStatus<StoreStatus>() with
        {
            Endpoint = $"{(_spec.TlsSecret is null ? "http" : "https")}://{_names.Store}.{_names.Namespace}.svc:{StoreNames.Port}",
            CredentialsSecret = _names.RootSecret,
            CaSecret = _spec.TlsSecret,
            Region = _spec.Region ?? "us-east-1",
        };
    }

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        new NodeManifest(_names, _spec, _desired).Validate();
        await _objects.EnsureServicesAsync(cancellationToken);
        await new StoreSecrets(_pass.Kubernetes, _names).EnsureAsync(_spec, _desired, _status.Checkpoint is not null, cancellationToken);
        S3ClientOptions options = await new StoreAddress(_status.Endpoint, _status.CredentialsSecret, _status.CaSecret, _status.Region!)
            .ReadOptionsAsync(_pass.Kubernetes, _names.Namespace, cancellationToken);
        StoreNodes nodes = new(_names, _objects, options, _spec.DrivesPerNode);
        ObservedStore store = await ObserveAsync(nodes, cancellationToken);

        // A drained node that is still ready must not make up for a missing member.
        int pods = Math.Max(store.Checkpoint.Nodes, store.Nodes.Count(node => node.IsMember || node.IsReady));
        await _objects.EnsureBudgetAsync(pods - 1, cancellationToken);

        StoreDecision decision = StorePlanner.Plan(store);
        bool isNewReason = !_pass.Resource.Conditions.Any(old => old.Type == UpToDate && old.Reason == decision.Reason);
        bool isCheckpointNew = _status.Checkpoint is null || decision.Checkpoint is not null;
        Report(store, nodes, decision);
        if (isCheckpointNew)
        {
            await _pass.SaveStatusAsync(cancellationToken);
        }

        if (decision.Action == StoreAction.Wait)
        {
            return BusyPeriod;
        }

        if (await TryActAsync(store, nodes, decision, cancellationToken) is { } obstacle)
        {
            _pass.SetCondition(UpToDate, isTrue: false, decision.Reason, $"{decision.Message} {obstacle}");
            return BusyPeriod;
        }

        if (decision.Reason.Length > 0 && (decision.Action != StoreAction.None || isNewReason))
        {
            await _pass.RecordEventAsync(decision.Reason, decision.Message, decision.IsWarning, cancellationToken);
        }

        return decision.Action == StoreAction.None ? IdlePeriod : TimeSpan.Zero;
    }

    private async Task<ObservedStore> ObserveAsync(StoreNodes nodes, CancellationToken cancellationToken)
    {
        await _objects.ReadAsync(cancellationToken);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        ObservedNode[] observed = await nodes.ObserveAsync(
            Enumerable.Range(0, StoreNames.MaxNodes).Select(
                node => PodReading.Read(node, _objects.FindSet(node), _objects.FindPod(node), now.AddSeconds(-_spec.MinReadySeconds))),
            cancellationToken);
        return new()
        {
            DesiredNodes = _spec.Nodes,
            DesiredRevision = _revision,
            StartTimeout = TimeSpan.FromSeconds(_spec.StartTimeoutSeconds),
            Now = now,
            Checkpoint = _status.Checkpoint ?? new(_revision, _spec.Nodes),
            Nodes = observed,
            Layout = nodes.Layout,
            LayoutProblem = nodes.Problem ?? "No node is ready.",
        };
    }

    private void Report(ObservedStore store, StoreNodes nodes, StoreDecision decision)
    {
        StoreCheckpoint checkpoint = decision.Checkpoint ?? store.Checkpoint;
        _status = _status with
        {
            ReadyNodes = store.Nodes.Count(node => node.IsReady),
            Checkpoint = checkpoint,
            Current = checkpoint.Revision == _revision ? _desired : _status.Current,
        };
        _pass.SetStatus(_status);
        if (nodes.CanWrite)
        {
            _pass.SetCondition(Condition.Ready, isTrue: true, "Serving", "The store accepts reads and writes.");
        }
        else
        {
            string message = nodes.Problem ?? $"The store does not accept writes. {_status.ReadyNodes} nodes are ready.";
            _pass.SetCondition(Condition.Ready, isTrue: false, checkpoint.IsFormed ? "Unavailable" : "Forming", message);
        }

        if (store.Layout is not null && store.Nodes.All(node => !node.IsMember || node.IsHealed))
        {
            _pass.SetCondition("Healthy", isTrue: true, "Healthy", "All drives are online, and nothing needs healing.");
        }
        else
        {
            _pass.SetCondition("Healthy", isTrue: false, "Degraded", nodes.Problem ?? "Drives are offline or healing.");
        }

        if (decision.Reason.Length > 0)
        {
            _pass.SetCondition(UpToDate, decision is { Action: StoreAction.None, IsWarning: false }, decision.Reason, decision.Message);
        }
    }

    /// <returns>Null on success, and otherwise a sentence about an obstacle that may pass.</returns>
    private async Task<string?> TryActAsync(
        ObservedStore store, StoreNodes nodes, StoreDecision decision, CancellationToken cancellationToken)
    {
        try
        {
            switch (decision)
            {
                case { Action: StoreAction.WriteTemplate, Nodes: [int node], Template: { } template }:
                    NodeManifest manifest = new(_names, _spec, template.Revision == _revision ? _desired : _status.Current!);
                    await _objects.PutNodeAsync(node, manifest.Build(node, template), cancellationToken);
                    break;
                case { Action: StoreAction.ReplacePod, Nodes: [int node] }:
                    await _objects.StopPodAsync(node, store.Nodes[node].IsReady, cancellationToken);
                    break;
                case { Action: StoreAction.RemoveNode, Nodes: [int node] }:
                    await _objects.RemoveNodeAsync(node, cancellationToken);
                    break;
                case { Action: StoreAction.AddToLayout or StoreAction.Drain or StoreAction.CancelDrain }:
                    return await nodes.TryChangeLayoutAsync(decision, cancellationToken) ? null : nodes.Problem;
            }

            return null;
        }
        catch (HttpOperationException failure)
            when (failure.Response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.NotFound)
        {
            // The disruption budget forbids the eviction for now, or someone else has deleted the object.
            return ApiCalls.Describe(failure);
        }
    }
}
