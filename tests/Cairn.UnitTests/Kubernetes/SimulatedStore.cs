using Cairn.Operator.Stores.Planning;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

/// <summary>A model of Kubernetes and of a Cairn cluster, which carries out the planner's decisions and checks that each is safe.</summary>
/// <remarks>
/// One step is one second. A revision whose name begins with "broken" never becomes ready, and each "+" in the name of
/// a revision adds a drive to every node. The model does not check the calls to Kubernetes or the server's behavior;
/// StoreJourneyTests does.
/// </remarks>
internal sealed class SimulatedStore(int seed, int width = 4)
{
    public const int TimeoutSteps = 100;
    public const int MaxNodes = 8;

    private readonly Random _random = new(seed);
    private readonly int _seed = seed;
    private readonly int _width = width;
    private readonly Dictionary<string, int> _brokenWrites = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private ObservedLayout? _layout;

    public ObservedNode[] Nodes { get; } = [.. Enumerable.Range(0, MaxNodes).Select(index => new ObservedNode(index))];

    public StoreCheckpoint Checkpoint { get; private set; } = new("first", width);

    public int DesiredNodes { get; set; } = width;

    public string DesiredRevision { get; set; } = "first";

    public string? DesiredCode { get; set; }

    /// <summary>Whether the image can change its erasure code. This must be set before the store forms.</summary>
    public bool CanChangeCode { get; init; } = true;

    public ObservedCode Code => _layout!.Code;

    /// <summary>Selects further pods that cannot start.</summary>
    public Func<ObservedNode, bool> IsBlocked { get; set; } = _ => false;

    /// <summary>The share of decisions that are lost, because the operator is killed or the call fails.</summary>
    public double LossRate { get; set; }

    public int FillPercent { get; set; } = 10;

    public List<StoreDecision> Actions { get; } = [];

    public IEnumerable<ObservedNode> Members => Nodes.Where(node => node.IsMember);

    public StoreDecision Step()
    {
        Advance();
        StoreDecision decision = StorePlanner.Plan(Observe());
        if (decision.Action is not (StoreAction.None or StoreAction.Wait) && _random.NextDouble() >= LossRate)
        {
            Actions.Add(decision);
            Apply(decision);
        }

        return decision;
    }

    public StoreDecision RunUntil(Func<StoreDecision, bool> isDone)
    {
        for (int step = 0; ; step++)
        {
            StoreDecision decision = Step();
            if (isDone(decision))
            {
                return decision;
            }

            if (step == 50 * TimeoutSteps)
            {
                Assert.Fail($"Seed {_seed} does not converge: {decision}\n{string.Join('\n', Nodes.AsEnumerable())}");
            }
        }
    }

    public StoreDecision Converge() => RunUntil(decision => decision.Action == StoreAction.None);

    public void DeletePod(int index)
    {
        if (Nodes[index].Pod is not null)
        {
            Nodes[index] = Nodes[index] with { Health = PodHealth.Terminating, IsHealed = false };
        }
    }

    public void DeleteStatefulSet(int index)
    {
        Nodes[index] = Nodes[index] with { Template = null };
        DeletePod(index);
    }

    private static bool IsBroken(NodeTemplate? template) => template?.Revision.StartsWith("broken", StringComparison.Ordinal) == true;

    private static int CountDrives(string revision) => 1 + revision.Count(letter => letter == '+');

    private static int CountWaitingDrives(ObservedNode node) =>
        node is { Role: NodeRole.Candidate } or { IsReady: true, IsMember: true }
            ? Math.Max(0, CountDrives(node.Pod?.Revision ?? "") - node.Drives)
            : 0;

    private bool HasMajority() => 2 * Nodes.Count(node => node is { IsVoter: true, IsReady: true }) > Nodes.Count(node => node.IsVoter);

    private bool CanRun(ObservedNode node) => node.Health >= PodHealth.NotReady && !IsBroken(node.Pod) && !IsBlocked(node);

    private ObservedStore Observe()
    {
        bool isKnown = HasMajority() && _random.NextDouble() >= LossRate;
        return new()
        {
            DesiredNodes = DesiredNodes,
            DesiredRevision = DesiredRevision,
            DesiredCode = DesiredCode,
            DrivesPerNode = CountDrives(Checkpoint.Revision),
            StartTimeout = TimeSpan.FromSeconds(TimeoutSteps),
            Now = _now,
            Checkpoint = Checkpoint,
            Layout = isKnown ? _layout : null,
            Nodes =
            [
                .. Nodes.Select(node => isKnown
                    ? node with { UsedBytes = FillPercent, SizeBytes = 100, WaitingDrives = CountWaitingDrives(node) }
                    : node with { Role = NodeRole.None, IsVoter = false, Drives = 0, DrainedDrives = "" }),
            ],
        };
    }

    private void Advance()
    {
        _now += TimeSpan.FromSeconds(1);
        if (_layout is null && Nodes.Take(_width).All(node => CanRun(node) && node.Pod!.Nodes == _width))
        {
            _layout = new(1, new(_width - (_width / 2), _width / 2, CanChangeCode ? false : null), 0, null);
            for (int index = 0; index < _width; index++)
            {
                int drives = CountDrives(Nodes[index].Pod!.Revision);
                Nodes[index] = Nodes[index] with { Role = NodeRole.Active, IsVoter = true, Drives = drives };
            }
        }

        for (int index = 0; index < MaxNodes; index++)
        {
            if (_random.Next(2) == 0)
            {
                Nodes[index] = Advance(Nodes[index]);
            }
        }

        if (HasMajority() && _random.Next(6) == 0)
        {
            AdvanceLayout(_layout!);
        }
    }

    private ObservedNode Advance(ObservedNode node) => node switch
    {
        { Template: not null, IsTemplateObserved: false } => node with { IsTemplateObserved = true },
        { Health: PodHealth.Terminating } => node with { Health = PodHealth.Missing, Pod = null, CanStop = false },
        { Health: PodHealth.Missing, Role: NodeRole.Candidate } => node with { Role = NodeRole.None },
        { Health: PodHealth.Missing, Template: not null } => node with { Health = PodHealth.NotReady, Pod = node.Template },
        _ when !CanRun(node) => node,
        { Health: PodHealth.NotReady, IsMember: true } => node with { Health = PodHealth.Ready },
        { Health: PodHealth.NotReady } when node.Pod!.ErasedDrives == node.DrainedDrives => node with { Role = NodeRole.Candidate },
        { Health: PodHealth.Ready } => node with { Health = PodHealth.Available },
        { Health: PodHealth.Available, IsHealed: false } => node with { IsHealed = true },
        _ => node with { CanStop = node.IsHealed && Code.SpareShards > 0 },
    };

    private void AdvanceLayout(ObservedLayout layout)
    {
        if (Nodes.FirstOrDefault(node => node.Role == NodeRole.Leaving) is { } leaving)
        {
            Nodes[leaving.Index] = leaving with { Role = NodeRole.PartlyLeft };
        }
        else if (Nodes.FirstOrDefault(node => node.Role == NodeRole.PartlyLeft) is { } left)
        {
            string drained = left.DrainedDrives + "d";
            Nodes[left.Index] = left with { Role = NodeRole.None, Drives = 0, DrainedDrives = drained };
            _layout = layout with { DrainedDrives = layout.DrainedDrives + 1 };
        }
        else if (layout.Move is not null)
        {
            _layout = Members.All(node => node.IsReady) ? layout with { Move = null } : layout;
        }
        else if (Nodes.FirstOrDefault(node => node.IsVoter != node.IsMember) is { } elected)
        {
            Nodes[elected.Index] = elected with { IsVoter = elected.IsMember };
        }
    }

    private void Apply(StoreDecision decision)
    {
        Checkpoint = decision.Checkpoint ?? Checkpoint;
        foreach (int index in decision.Nodes)
        {
            ObservedNode node = Nodes[index];
            switch (decision.Action)
            {
                case StoreAction.WriteTemplate:
                    Write(node, decision.Template!);
                    break;
                case StoreAction.ReplacePod:
                    bool canStop = node.CanStop || Members.Count() == 1;
                    bool isSafe = canStop && _layout?.Move is null
                        && Members.All(other => other is { IsReady: true, IsHealed: true });
                    Require(!node.IsMember || !node.IsReady || isSafe, "A node was stopped while the quorum needed it.");
                    DeletePod(index);
                    break;
                case StoreAction.RemoveNode:
                    Require(node is { IsMember: false, IsVoter: false }, "A node was removed with its data or its vote.");
                    DeleteStatefulSet(index);
                    break;
                case StoreAction.AddToLayout:
                    Require(CountWaitingDrives(node) > 0, "A node without waiting drives was added.");
                    Require(node.Pod!.Revision == Checkpoint.Revision, "A rollback could remove the drives.");
                    node = node with { Drives = CountDrives(node.Pod.Revision) };
                    ChangeRole(node, node.IsMember ? NodeRole.Active : NodeRole.Candidate, NodeRole.Active);
                    break;
                case StoreAction.CancelDrain:
                    ChangeRole(node, NodeRole.Leaving, NodeRole.Active);
                    break;
                default:
                    ChangeRole(node, NodeRole.Active, NodeRole.Leaving);
                    break;
            }
        }

        if (decision.Code is { } code && CanChangeCode)
        {
            ChangeCode(code);
        }
    }

    private void ChangeCode(string code)
    {
        Require(Nodes.All(node => CountWaitingDrives(node) == 0), "The request would add other drives too.");
        ObservedCode next = code is [char data, '+', char parity]
            ? new(data - '0', parity - '0', IsFixed: true)
            : Code with { IsFixed = code == ObservedCode.Keep };
        _layout = _layout! with { Code = next, Move = next.Name == Code.Name ? _layout.Move : "Re-encoding." };
    }

    private void Write(ObservedNode node, NodeTemplate template)
    {
        Require(template.Revision == DesiredRevision || template.Revision == Checkpoint.Revision, "The revision's settings are unknown.");
        Require(template.Nodes > node.Index, "A node is missing from its own command line.");
        Nodes[node.Index] = node with { Template = template, IsTemplateObserved = false };
        if (Checkpoint.IsFormed && IsBroken(template))
        {
            Require(!Members.Any(other => other.Index != node.Index && IsBroken(other.Template)), "A broken revision has spread.");
            _brokenWrites[template.Revision] = _brokenWrites.GetValueOrDefault(template.Revision) + 1;
            Require(_brokenWrites[template.Revision] <= MaxNodes, "A broken revision is tried again and again.");
        }
    }

    private void ChangeRole(ObservedNode node, NodeRole before, NodeRole after)
    {
        Require(node.Role == before, "The server would refuse this layout change.");
        Nodes[node.Index] = node with { Role = after };
        _layout = _layout! with { Move = "Moving." };
        int drives = Nodes.Where(other => other.Role == NodeRole.Active).Sum(other => other.Drives);
        Require(drives >= _width, "Too few drives are left for the erasure code.");
    }

    private void Require(bool condition, string message)
    {
        if (!condition)
        {
            string history = string.Join('\n', Actions.TakeLast(20).Select(action => action.Message));
            Assert.Fail($"Seed {_seed}: {message}\n{history}\n{string.Join('\n', Nodes.AsEnumerable())}");
        }
    }
}
