using Cairn.Cluster.Questions;
using Cairn.Drives.Bays;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Objects.Scanning;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Store;

/// <summary>Gathers the views of all nodes, from which the safety of the store is computed. It works only when it is asked.</summary>
public sealed class SafetyControl
{
    /// <summary>The silence after which a link is given up anyway.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly JsonTopic<ViewQuestion, NodeView> Topic =
        new("safety", () => (SafetyJson.Default.ViewQuestion, SafetyJson.Default.NodeView));

    private static readonly JsonTopic<ViewQuestion, ViewQuestion> Ping =
        new("ping", () => (SafetyJson.Default.ViewQuestion, SafetyJson.Default.ViewQuestion));

    private readonly StoreEngine _engine;
    private readonly HealingControl _healing;
    private readonly DriveProbes _probes;

    internal SafetyControl(StoreEngine engine, HealingControl healing, IReadOnlyList<DriveBay> bays)
    {
        _engine = engine;
        _healing = healing;
        _probes = new DriveProbes(bays, engine.Environment.Time);
    }

    /// <summary>Makes this node report its view to the nodes that ask, including itself.</summary>
    public void Serve(ClusterQuestions questions)
    {
        Ping.Answer(questions, (ping, _) => new(ping));
        Topic.Answer(questions, (_, cancellationToken) => ReadViewAsync(questions, cancellationToken));
    }

    /// <summary>Asks all nodes. It takes a few seconds if a node or a drive hangs.</summary>
    public async Task<StoreSafety> ReadAsync(ClusterQuestions questions, CancellationToken cancellationToken)
    {
        NodeAnswers<NodeView> answers = await AskAsync(questions, cancellationToken);
        return SafetyModel.Compute(_engine.Placement, answers, GetSpace());
    }

    /// <summary>Asks all nodes whether one of them can be stopped.</summary>
    public async Task<RestartVerdict> ReadRestartAsync(ClusterQuestions questions, CancellationToken cancellationToken)
    {
        NodeAnswers<NodeView> answers = await AskAsync(questions, cancellationToken);
        StorePlacement placement = _engine.Placement;

        // A drained node that is still running must not hold up the others.
        var members = answers.Given.Where(given => placement.Layout.HasNode(given.Node)).ToArray();
        answers = members.Length > 0 ? answers with { Given = members } : answers;
        return RestartVerdict.Compute(SafetyModel.Compute(placement, answers, new StoreSpace()));
    }

    /// <summary>Returns the sizes and locations that the drives of the store last reported.</summary>
    public StoreSpace GetSpace()
    {
        StorePlacement placement = _engine.Placement;
        Dictionary<DriveId, DriveSpace> drives = [];
        foreach (DriveHandle drive in placement.Drives)
        {
            if (placement.Layout.Drives[drive.Index].Duty != LayoutDuty.Left
                && _engine.Usages.Find(drive) is { TotalBytes: > 0 } usage)
            {
                drives[drive.Id] = DriveSpace.Of(usage);
            }
        }

        return new StoreSpace { Drives = drives };
    }

    private async Task<NodeAnswers<NodeView>> AskAsync(ClusterQuestions questions, CancellationToken cancellationToken)
    {
        NodeAnswers<NodeView> answers = await Topic.AskAsync(questions, new ViewQuestion(), Timeout, onlyNode: null, cancellationToken);
        if (answers.Given.Count == 0)
        {
            // This process stood still for longer than the timeout.
            answers = answers with { Given = [(questions.OwnNode, await ReadViewAsync(questions, cancellationToken))] };
        }

        return answers;
    }

    private async ValueTask<NodeView> ReadViewAsync(ClusterQuestions questions, CancellationToken cancellationToken)
    {
        // A connection to a node that has lost power looks healthy until it is used.
        Task<NodeAnswers<ViewQuestion>> pings =
            Ping.AskAsync(questions, new ViewQuestion(), DriveProbes.Timeout, onlyNode: null, cancellationToken);
        Task<string[]> probing = _probes.FindStalledAsync();
        Task<DriveHandle[]> abandoned = new AbandonedWrites(_engine).FindDrivesAsync(cancellationToken);
        await _engine.Usages.RefreshAsync(cancellationToken);
        string[] stalled = await probing;

        // A drive that stalls between an accept and its commit keeps the value pending, but no margin counts that drive.
        // Settling a write turns it into work for healing, so the state of healing is read afterward.
        bool hasAbandonedWrites = (await abandoned).Any(drive => !stalled.Contains(drive.Id.ToString()));
        HashSet<string> silent = [.. (await pings).Missing.Where(node => !node.IsOlder).Select(node => node.Node)];
        silent.UnionWith(questions.GetDisconnected());

        HealStatus healing = _healing.GetStatus();
        HashSet<DriveId> complete = [.. healing.Drives.Where(drive => drive.IsComplete).Select(drive => drive.Drive)];
        StorePlacement placement = _engine.Placement;
        Dictionary<string, DriveView> drives = [];
        foreach (DriveHandle drive in placement.Drives)
        {
            bool isReached = drive.IsOwn || !silent.Contains(placement.Layout.Drives[drive.Index].Node);
            DriveView view = isReached ? QuorumCount.GetView(_engine, drive) : default;
            drives[drive.Id.ToString()] = view with { IsComplete = complete.Contains(drive.Id) };
        }

        // Once a change is complete, the margins no longer allow for a late write that still has the old code.
        int weakened = placement.Layout.CodeChange is null ? _engine.Repairs.Count : _engine.Repairs.DamagedCount;
        IEnumerable<DriveHandle> own =
            placement.Drives.Where(drive => drive.IsOwn && !stalled.Contains(drive.Id.ToString()));
        bool hasDamage = weakened > 0
            || _engine.Damage.Bays.Any(bay => bay.IsIndexDamaged || bay.Drive is { Damage.IsEmpty: false })
            || await LossJournal.ReadAsync(LossJournal.Unreadable, own, null, cancellationToken).AnyAsync(cancellationToken)
            || await LossJournal.ReadAsync(LossJournal.Unproven, own, null, cancellationToken).AnyAsync(cancellationToken);
        return new NodeView(drives, stalled, hasDamage, hasAbandonedWrites);
    }
}
