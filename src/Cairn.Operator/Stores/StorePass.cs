using System.Net;
using Cairn.Client.S3;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Cairn.Operator.Stores.Planning;
using k8s.Autorest;
using k8s.Models;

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
    private readonly PodSettings _settings;
    private readonly StoreNames _names;
    private readonly StoreObjects _objects;
    private readonly StoreZones _zones;
    private StoreStatus _status;

    public StorePass(Reconciliation pass)
    {
        _pass = pass;
        _spec = pass.Resource.ReadSpec<StoreSpec>();
        _settings = pass.Resource.ReadSpec<PodSettings>();
        _names = new(pass.Resource.Namespace, pass.Resource.Name);
        _objects = new(pass.Kubernetes, pass, _names);
        _zones = new(pass, _names, _objects);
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
        new NodeManifest(_names, _spec, _settings).Validate();
        await _objects.EnsureServicesAsync(cancellationToken);
        await new StoreSecrets(_pass.Kubernetes, _names)
            .EnsureAsync(_spec, _settings, _status.Checkpoint is not null, cancellationToken);
        S3ClientOptions options = await new StoreAddress(_status.Endpoint, _status.CredentialsSecret, _status.CaSecret, _status.Region!)
            .ReadOptionsAsync(_pass.Kubernetes, _names.Namespace, cancellationToken);
        await _objects.ReadAsync(cancellationToken);
        _status = _status with { InitialDrivesPerNode = _status.InitialDrivesPerNode ?? CountInitialDrives() };
        StoreRevisions revisions = new(_names, _spec, _settings, _status);
        string? drift = await TryRepairNodesAsync(revisions, cancellationToken);
        StoreNodes nodes = new(_names, _objects, options, revisions.CountDrives(_status.Checkpoint?.Revision ?? ""));
        ObservedStore store = await ObserveAsync(nodes, revisions, cancellationToken);
        await SupplyPodsAsync(store, cancellationToken);
        if (nodes.CanWrite)
        {
            await new SavedConnections(_pass.Resources).EnsureAsync(_pass.Resource, options, cancellationToken);
        }

        StoreDecision decision = StorePlanner.Plan(store);
        if (drift is not null && decision.Action is StoreAction.None or StoreAction.Wait)
        {
            decision = decision with { Reason = "Drifted", Message = drift, IsWarning = true };
        }

        bool isCheckpointNew = _status.Checkpoint is null || decision.Checkpoint is not null;
        Report(store, nodes, revisions, decision);
        if (isCheckpointNew)
        {
            await _pass.SaveStatusAsync(cancellationToken);
        }

        if (decision.Action == StoreAction.Wait)
        {
            return BusyPeriod;
        }

        if (await TryActAsync(store, nodes, revisions, decision, cancellationToken) is { } obstacle)
        {
            if (nodes.Refusal is null)
            {
                _pass.SetCondition(UpToDate, isTrue: false, decision.Reason, $"{decision.Message} {obstacle}");
                return BusyPeriod;
            }

            // The request is repeated at the idle pace, because a refusal for lack of space can end by itself.
            string message = $"{decision.Message} The store refuses this change. {nodes.Refusal}";
            decision = new(StoreAction.None, "LayoutRefused", message) { IsWarning = true };
            _pass.SetCondition(UpToDate, isTrue: false, decision.Reason, decision.Message);
        }

        bool isNewReason = !_pass.Resource.Conditions.Any(old => old.Type == UpToDate && old.Reason == decision.Reason);
        if (decision.Reason.Length > 0 && (decision.Action != StoreAction.None || isNewReason))
        {
            string message = string.Join(' ', nodes.Notes.Prepend(decision.Message));
            await _pass.RecordEventAsync(decision.Reason, message, decision.IsWarning, cancellationToken);
        }

        return decision.Action == StoreAction.None ? IdlePeriod : TimeSpan.Zero;
    }

    // A Store that has adopted its StatefulSets has no status, from which the API server could refuse fewer drives.
    private int CountInitialDrives()
    {
        int? mounted = _objects.Sets.Min(set => (int?)NodeManifest.CountDrives(set));
        if (mounted > _spec.DrivesPerNode)
        {
            throw ResourceException.Invalid(
                "spec.drivesPerNode", $"The existing nodes have {mounted} drives each. Specify at least as many.");
        }

        return _objects.Sets.Min(set => (int?)NodeManifest.CountInitialDrives(set)) ?? _spec.DrivesPerNode;
    }

    /// <returns>Null on success, and otherwise a sentence about a repair that Kubernetes has refused.</returns>
    private async Task<string?> TryRepairNodesAsync(StoreRevisions revisions, CancellationToken cancellationToken)
    {
        if (_status.Checkpoint is not { } checkpoint)
        {
            return null;
        }

        string? refusal = null;
        for (int node = 0; node < StoreNames.MaxNodes; node++)
        {
            if (_objects.FindSet(node) is not { } set || NodeDrift.IsChecked(set))
            {
                continue;
            }

            NodeTemplate template = NodeManifest.ReadTemplate(set.Spec.Template.Metadata);
            if (template.Revision == NodeManifest.UnknownRevision)
            {
                int count = Math.Max(checkpoint.Nodes, node + 1);
                template = new(checkpoint.Revision, count) { NeedsZone = !checkpoint.IsFormed };
            }

            // The settings of other revisions are no longer known, and the planner replaces such a template anyway.
            bool isKnown = template.Revision == checkpoint.Revision || template.Revision == revisions.DesiredRevision;
            NodeManifest manifest = revisions.CreateManifest(template.Revision, _status.DrivesPerNode);
            V1StatefulSetSpec? wanted = isKnown ? manifest.Build(node, template) : null;
            try
            {
                if (await _objects.RepairNodeAsync(node, wanted, cancellationToken))
                {
                    string message = $"Restored the StatefulSet {set.Name()}, which differed from the Store.";
                    await _pass.RecordEventAsync("Repaired", message, isWarning: true, cancellationToken);
                }
            }
            catch (HttpOperationException failure) when (!ApiCalls.IsConflict(failure))
            {
                // The pass continues, because a new spec may be what an admission policy demands.
                refusal = $"The StatefulSet {set.Name()} cannot be restored. {ApiCalls.Describe(failure)}";
            }
        }

        return refusal;
    }

    private async Task<ObservedStore> ObserveAsync(
        StoreNodes nodes, StoreRevisions revisions, CancellationToken cancellationToken)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        ObservedNode[] observed = await nodes.ObserveAsync(
            Enumerable.Range(0, StoreNames.MaxNodes).Select(
                node => PodReading.Read(node, _objects.FindSet(node), _objects.FindPod(node), now.AddSeconds(-_spec.MinReadySeconds))),
            _spec.ErasureCode,
            cancellationToken);
        StoreCheckpoint checkpoint = _status.Checkpoint ?? new(revisions.DesiredRevision, _spec.Nodes);
        return new()
        {
            DesiredNodes = _spec.Nodes,
            DesiredRevision = revisions.DesiredRevision,
            DesiredCode = _spec.ErasureCode,
            DrivesPerNode = revisions.CountDrives(checkpoint.Revision),
            StartTimeout = TimeSpan.FromSeconds(_spec.StartTimeoutSeconds),
            Now = now,
            Checkpoint = checkpoint,
            Nodes = observed,
            Layout = nodes.Layout,
            LayoutProblem = nodes.Problem ?? "No node is ready.",
        };
    }

    /// <summary>Ensures the objects that the existing pods need. None of them depends on a decision.</summary>
    private async Task SupplyPodsAsync(ObservedStore store, CancellationToken cancellationToken)
    {
        // A drained node that is still ready must not make up for a missing member.
        int pods = Math.Max(store.Checkpoint.Nodes, store.Nodes.Count(node => node.IsMember || node.IsReady));
        await _objects.EnsureBudgetAsync(pods - 1, cancellationToken);
        if (_settings.UsesZoneLabels() || _status.Current?.UsesZoneLabels() == true)
        {
            await _zones.PublishAsync(store.Nodes, cancellationToken);
        }

        // An administrator replaces a drive by deleting its claim and the pod.
        foreach (ObservedNode node in store.Nodes.Where(node => node is { Template: not null, IsReady: false }))
        {
            NodeManifest manifest = new(_names, _spec, _settings);
            V1StatefulSetSpec set = _objects.FindSet(node.Index)!.Spec;
            await _objects.EnsureAddedClaimsAsync(node.Index, set, manifest.BuildClaims(), cancellationToken);
        }
    }

    private void Report(ObservedStore store, StoreNodes nodes, StoreRevisions revisions, StoreDecision decision)
    {
        StoreCheckpoint checkpoint = decision.Checkpoint ?? store.Checkpoint;
        _status = _status with
        {
            ReadyNodes = store.Nodes.Count(node => node.IsReady),
            DrivesPerNode = revisions.CountUsedDrives(checkpoint.Revision, store.Nodes),
            Checkpoint = checkpoint,
            Current = revisions.GetSettings(checkpoint.Revision),
        };
        if (store.Layout is { } layout)
        {
            // A node can report a new code a moment before it reports the change that leads to it.
            string? code = layout.Move is null ? layout.Code.Name : nodes.CodeChange?.From ?? _status.ErasureCode;
            _status = _status with { ErasureCode = code, CodeChange = nodes.CodeChange };
        }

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
            string message = $"All drives are online and healed. {nodes.SafetyRemarks}".TrimEnd();
            _pass.SetCondition("Healthy", isTrue: true, "Healthy", message);
        }
        else
        {
            string message = nodes.SafetyRemarks.Length > 0 ? nodes.SafetyRemarks : "Drives are offline or healing.";
            _pass.SetCondition("Healthy", isTrue: false, "Degraded", nodes.Problem ?? message);
        }

        if (decision.Reason.Length > 0)
        {
            _pass.SetCondition(UpToDate, decision is { Action: StoreAction.None, IsWarning: false }, decision.Reason, decision.Message);
        }
    }

    /// <returns>Null on success, and otherwise a sentence about an obstacle that may pass.</returns>
    private async Task<string?> TryActAsync(
        ObservedStore store,
        StoreNodes nodes,
        StoreRevisions revisions,
        StoreDecision decision,
        CancellationToken cancellationToken)
    {
        try
        {
            switch (decision)
            {
                case { Action: StoreAction.WriteTemplate, Nodes: [int node], Template: { } template }:
                    NodeManifest manifest = revisions.CreateManifest(template.Revision, _status.DrivesPerNode);
                    await _objects.PutNodeAsync(node, manifest.Build(node, template), cancellationToken);
                    break;
                case { Action: StoreAction.ReplacePod, Nodes: [int node] }:
                    await _objects.StopPodAsync(node, store.Nodes[node].IsReady, cancellationToken);
                    break;
                case { Action: StoreAction.RemoveNode, Nodes: [int node] }:
                    await _objects.RemoveNodeAsync(node, cancellationToken);
                    break;
                case { Action: StoreAction.AddToLayout } when _settings.UsesZoneLabels():
                    var zones = await _zones.ReadMissingAsync(store.Nodes, decision.Nodes, cancellationToken);
                    return await nodes.TryChangeLayoutAsync(decision, zones, cancellationToken);
                case { Action: StoreAction.AddToLayout or StoreAction.ChangeCode }:
                case { Action: StoreAction.Drain or StoreAction.CancelDrain }:
                    return await nodes.TryChangeLayoutAsync(decision, [], cancellationToken);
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
