namespace Cairn.Operator.Stores.Planning;

/// <summary>Computes the next action for a Store from its observed state.</summary>
/// <remarks>
/// Purpose: the decision is pure, so the operator can stop after any action, and a simulation can check it.
/// Steps, of which the first that applies wins: (1) update the checkpoint; (2) repair nodes that are down; (3) shrink; (4) upgrade or
/// roll back; (5) grow; (6) restart nodes that still try to reach removed nodes; (7) change the erasure code.
/// Invariants: a ready member is stopped only while all members are available and healed, and no data is being moved
/// or re-encoded. A node is removed only if the layout has neither its drives nor its vote. New drives enter the layout
/// only after all members have started with them, because a rollback would take them away.
/// See: docs/design/store-operator.md.
/// </remarks>
internal sealed class StorePlanner
{
    /// <summary>This leaves space for the writes during a drain. The server's automatic drain has the same limit.</summary>
    private const int MaxFillPercent = 80;

    private readonly ObservedStore _store;
    private readonly StoreCheckpoint _checkpoint;
    private readonly ObservedNode[] _members;
    private readonly string _target;

    private StorePlanner(ObservedStore store)
    {
        _store = store;
        _checkpoint = store.Checkpoint;
        _members = [.. store.Nodes.Where(node => store.Layout is null ? node.Index < _checkpoint.Nodes : node.IsMember)];
        _target = _checkpoint.Failed is null ? store.DesiredRevision : _checkpoint.Revision;
    }

    private bool IsForming => !_checkpoint.IsFormed && !_members.Any(node => node.IsReady);

    private string RolloutReason => _target == _checkpoint.Revision ? "RollingBack" : "Upgrading";

    public static StoreDecision Plan(ObservedStore store) => new StorePlanner(store).Plan();

    private StoreDecision Plan()
    {
        if ((RecordLayout() ?? RecordOutages() ?? RecordUpgrade() ?? RecordRollback() ?? Repair()) is { } urgent) // (1), (2)
        {
            return urgent;
        }

        if (_store.Layout is not { } layout)
        {
            return WaitFor(_members) ?? new(StoreAction.Wait, "LayoutUnknown", _store.LayoutProblem);
        }

        string? refusal = FindShrinkRefusal(layout);
        int count = refusal is null ? _store.DesiredNodes : _members.Last(node => node.Role == NodeRole.Active).Index + 1;
        return Shrink(layout, count) // (3)
            ?? Roll(layout, RolloutReason, template => template.Revision != _target) // (4)
            ?? Grow(layout, count) // (5)
            ?? Roll(layout, "Restarting", template => template.Nodes > count || template.DrainedDrives < layout.DrainedDrives) // (6)
            ?? ChangeCode(layout) // (7)
            ?? Finish(refusal ?? FindCodeRefusal(layout), refusal is null ? "LayoutRefused" : "ShrinkRefused");
    }

    private StoreDecision? RecordLayout()
    {
        int count = _members[^1].Index + 1;
        return _store.Layout is null || (_checkpoint.IsFormed && _checkpoint.Nodes == count)
            ? null
            : Save(_checkpoint with { IsFormed = true, Nodes = count }, "LayoutChanged", $"The layout has {_members.Length} nodes.");
    }

    // An outage lasts until the pod is available, so a node that keeps crashing soon after its start times out as well.
    private StoreDecision? RecordOutages()
    {
        Outage[] outages =
        [
            .. from node in _members
               where node.Template is not null && node.Health != PodHealth.Available && !node.IsPodOutdated
               select FindOutage(node) ?? new Outage(node.Index, node.Template!.Revision, _store.Now),
        ];
        return outages.SequenceEqual(_checkpoint.Outages) ? null : Save(_checkpoint with { Outages = outages });
    }

    private StoreDecision? RecordUpgrade()
    {
        string desired = _store.DesiredRevision;
        if (desired == _checkpoint.Revision || _checkpoint.Failed is not null)
        {
            return null;
        }

        if (IsForming)
        {
            return Save(_checkpoint with { Revision = desired });
        }

        bool isEverywhere = _members.All(node => node.Template?.Revision == desired);
        if (isEverywhere && _members.All(node => node.IsSettled))
        {
            return Save(_checkpoint with { Revision = desired }, "Upgraded", "All nodes run the image and settings of the spec.");
        }

        if (_members.FirstOrDefault(node => node.Template?.Revision == desired && IsOverdue(node)) is not { } lost)
        {
            return null;
        }

        string message = $"Node {lost.Index} did not return in time with the new image or settings: {lost.Problem}.";
        return Save(_checkpoint with { Failed = new(desired, message, isEverywhere) }, "UpgradeFailed", message) with { IsWarning = true };
    }

    private StoreDecision? RecordRollback()
    {
        if (_checkpoint.Failed is not { } failed)
        {
            return null;
        }

        if (failed.Revision != _store.DesiredRevision)
        {
            return Save(_checkpoint with { Failed = null });
        }

        ObservedNode[] reverted = [.. _members.Where(node => node.Template?.Revision == _checkpoint.Revision)];
        if (failed.MayBeIrreversible && reverted.Any(node => node.IsSettled))
        {
            return Save(_checkpoint with { Failed = failed with { MayBeIrreversible = false } });
        }

        if (failed.MayBeIrreversible && reverted.Any(IsOverdue))
        {
            const string Message = "The previous image does not start either. The store may use new formats, so it keeps the new image.";
            StoreCheckpoint forward = _checkpoint with { Revision = failed.Revision, Failed = null };
            return Save(forward, "RollbackFailed", Message) with { IsWarning = true };
        }

        return null;
    }

    private StoreDecision? Repair()
    {
        foreach (ObservedNode node in _members)
        {
            if (node.Template is not { } template)
            {
                NodeTemplate first = new(_checkpoint.Revision, _checkpoint.Nodes, _store.Layout?.DrainedDrives ?? 0);
                return Write(node, first with { NeedsZone = !_checkpoint.IsFormed }, "Creating");
            }

            // A node that merely restarts keeps its revision. One that stays down gets the target, which may be the fix that it needs.
            bool isAbandoned = template.Revision != _checkpoint.Revision && _members.All(other => other == node || other.IsSettled);
            if (template.Revision != _target && !node.IsReady && (IsForming || isAbandoned || IsOverdue(node)))
            {
                return Write(node, template with { Revision = _target }, IsForming ? "Creating" : RolloutReason);
            }

            if (node is { Health: PodHealth.NotReady, IsPodOutdated: true, IsTemplateObserved: true })
            {
                return Replace(node);
            }
        }

        return null;
    }

    private string? FindShrinkRefusal(ObservedLayout layout)
    {
        int count = _store.DesiredNodes;
        if (!_members.Any(node => node.Index >= count && node.Role == NodeRole.Active))
        {
            return null;
        }

        // The server only requires enough drives. If one node holds too many shards, however, it cannot be restarted.
        int shardsPerNode = Math.Clamp(layout.Code.SpareShards, 1, _store.DrivesPerNode);
        int minimum = (layout.Code.Width + shardsPerNode - 1) / shardsPerNode;
        if (count < minimum)
        {
            return $"spec.nodes: with the erasure code {layout.Code.Name}, a node can hold at most {shardsPerNode} of "
                + $"an object's {layout.Code.Width} shards. Specify at least {minimum} nodes.";
        }

        // Nodes hold equal shares, so the nodes that report their size stand in for those that are down.
        double sizeBytes = _members.Sum(node => (double)node.SizeBytes) * count / _members.Length;
        return _members.Sum(node => (double)node.UsedBytes) > sizeBytes * MaxFillPercent / 100
            ? $"spec.nodes: {count} nodes would be more than {MaxFillPercent}% full. Specify more nodes, or delete objects."
            : null;
    }

    private StoreDecision? Shrink(ObservedLayout layout, int count)
    {
        ObservedNode[] staying = [.. _store.Nodes.Take(count)];
        ObservedNode[] surplus = [.. _store.Nodes.Skip(count)];
        if (Change(StoreAction.CancelDrain, "DrainCanceled", "Keeping", staying.Where(node => node.Role == NodeRole.Leaving)) is { } keep)
        {
            return keep;
        }

        if (layout.Move is { } move)
        {
            return new(StoreAction.Wait, "Rebalancing", $"{move} {WaitFor(_members)?.Message}".TrimEnd());
        }

        // The surplus nodes need not be healthy, because the store can rebuild their data from the others.
        if (staying.All(node => node is { Role: NodeRole.Active, Health: PodHealth.Available })
            && Change(StoreAction.Drain, "Draining", "Draining", surplus.Where(node => node.Role == NodeRole.Active)) is { } drain)
        {
            return drain;
        }

        if (_store.Nodes.FirstOrDefault(node => node is { IsMember: false, IsVoter: true }) is { } voter)
        {
            return new(StoreAction.Wait, "Draining", $"Waiting for node {voter.Index} to give up its vote on the layout.");
        }

        if (surplus.LastOrDefault(node => node is { IsMember: false, Template: not null }) is not { } empty)
        {
            return null;
        }

        return WaitFor(_members)
            ?? new(StoreAction.RemoveNode, "Removing", $"Removing node {empty.Index}. Its volumes are kept.") { Nodes = [empty.Index] };
    }

    /// <returns>Null only if all members are settled and none is outdated.</returns>
    private StoreDecision? Roll(ObservedLayout layout, string reason, Func<NodeTemplate, bool> isOutdated)
    {
        if (WaitFor(_members) is { } wait)
        {
            return wait;
        }

        // A node whose replacement has begun comes first, so that only one node at a time has an untried template.
        ObservedNode? next = _members.LastOrDefault(node => node.IsPodOutdated)
            ?? _members.LastOrDefault(node => isOutdated(node.Template!));
        if (next is null)
        {
            return null;
        }

        if (_members.FirstOrDefault(node => !node.IsHealed) is { } healing)
        {
            return new(StoreAction.Wait, "Healing", $"Waiting for node {healing.Index} to report that all drives are online and healed.");
        }

        // A single node cannot restart without an interruption. A cluster may need a stronger code before it can.
        if (!next.CanStop && _members.Length > 1)
        {
            string message = $"Node {next.Index} is not restarted, because the write quorum needs it.";
            StoreDecision blocked = new(StoreAction.Wait, "QuorumAtRisk", message);
            bool isCodeTooWeak = layout.Code.SpareShards * _members.Length < layout.Code.Width;
            return isCodeTooWeak ? ChangeCode(layout) ?? blocked : blocked;
        }

        if (isOutdated(next.Template!))
        {
            return Write(next, new(_target, _checkpoint.Nodes, layout.DrainedDrives), reason);
        }

        return next.IsTemplateObserved
            ? Replace(next)
            : new(StoreAction.Wait, "Restarting", $"Waiting for Kubernetes to notice the new template of node {next.Index}.");
    }

    private StoreDecision? Grow(ObservedLayout layout, int count)
    {
        ObservedNode[] joining = [.. _store.Nodes.Take(count).Where(node => !node.IsMember)];
        foreach (ObservedNode node in joining)
        {
            NodeTemplate template = new(_target, count, layout.DrainedDrives, node.DrainedDrives);
            if (node.Template != template)
            {
                return Write(node, template, "Growing");
            }

            if (node is { IsPodOutdated: true, IsTemplateObserved: true, Health: not PodHealth.Terminating })
            {
                return Replace(node);
            }
        }

        // All nodes and drives join in one change, so that the data moves only once.
        if (joining.FirstOrDefault(node => node.Role != NodeRole.Candidate || node.Pod != node.Template) is { } late)
        {
            return new(StoreAction.Wait, "Growing", $"Waiting for node {late.Index} to ask to join: {late.Problem}.");
        }

        ObservedNode[] growing = [.. _members.Where(LacksDrives)];
        if (growing.FirstOrDefault(node => node.WaitingDrives == 0) is { } silent)
        {
            return new(StoreAction.Wait, "Growing", $"Waiting for node {silent.Index} to report its new drives.");
        }

        string verb = growing.Length == 0 ? "Adding" : "Adding the new drives of";
        StoreDecision? addition = Change(StoreAction.AddToLayout, "Growing", verb, growing.Concat(joining));
        return addition is null ? null : addition with { Code = _store.DesiredCode };
    }

    // A drive that an administrator has drained is not expected back, unless it has been emptied and is waiting.
    private bool LacksDrives(ObservedNode node)
    {
        int drained = node.DrainedDrives.Split(',', StringSplitOptions.RemoveEmptyEntries).Length;
        return node.Drives + (node.WaitingDrives > 0 ? 0 : drained) < _store.DrivesPerNode;
    }

    private StoreDecision? ChangeCode(ObservedLayout layout)
    {
        if (layout.Code.Meets(_store.DesiredCode) || layout.Code.IsFixed is null)
        {
            return null;
        }

        // A request that names no node adds everything that is waiting.
        if (_store.Nodes.FirstOrDefault(node => node.WaitingDrives > 0) is { } waiting)
        {
            string reason = $"The erasure code is not changed while drives of node {waiting.Index} wait to be added.";
            return new(StoreAction.Wait, "ChangingCode", reason);
        }

        string message = $"Setting the erasure code to '{_store.DesiredCode}'.";
        return new(StoreAction.ChangeCode, "ChangingCode", message) { Code = _store.DesiredCode };
    }

    private string? FindCodeRefusal(ObservedLayout layout) => layout.Code.Meets(_store.DesiredCode)
        ? null
        : $"spec.erasureCode: this image cannot change the code {layout.Code.Name}. Specify a newer image.";

    private StoreDecision Finish(string? refusal, string refusalReason)
    {
        if (_checkpoint.Failed is { } failed)
        {
            string message = $"{failed.Message} All nodes run the previous image and settings. Change the spec to try again.";
            return new(StoreAction.None, "RolledBack", message) { IsWarning = true };
        }

        return refusal is null
            ? new(StoreAction.None, "UpToDate", $"All {_members.Length} nodes match the spec.")
            : new(StoreAction.None, refusalReason, refusal) { IsWarning = true };
    }

    private Outage? FindOutage(ObservedNode node) =>
        _checkpoint.Outages.FirstOrDefault(outage => outage.Node == node.Index && outage.Revision == node.Template?.Revision);

    private bool IsOverdue(ObservedNode node) => !node.IsReady && _store.Now - FindOutage(node)?.Since > _store.StartTimeout;

    private static StoreDecision? WaitFor(ObservedNode[] nodes) =>
        nodes.MinBy(node => node.Health) is { Health: not PodHealth.Available } worst
            ? new(StoreAction.Wait, "WaitingForNode", $"Waiting for node {worst.Index}: {worst.Problem}.")
            : null;

    private static StoreDecision Save(StoreCheckpoint checkpoint, string reason = "", string message = "") =>
        new(StoreAction.SaveCheckpoint, reason, message) { Checkpoint = checkpoint };

    private static StoreDecision Write(ObservedNode node, NodeTemplate template, string reason) =>
        new(StoreAction.WriteTemplate, reason, $"Configuring node {node.Index} with revision {template.Revision}.")
        {
            Nodes = [node.Index],
            Template = template,
        };

    private static StoreDecision Replace(ObservedNode node) =>
        new(StoreAction.ReplacePod, "Restarting", $"Replacing the pod of node {node.Index}.") { Nodes = [node.Index] };

    private static StoreDecision? Change(StoreAction action, string reason, string verb, IEnumerable<ObservedNode> nodes)
    {
        int[] indexes = [.. nodes.Select(node => node.Index)];
        string noun = indexes.Length == 1 ? "node" : "nodes";
        return indexes.Length == 0 ? null : new(action, reason, $"{verb} {noun} {string.Join(", ", indexes)}.") { Nodes = indexes };
    }
}
