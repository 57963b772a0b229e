using System.Globalization;
using Cairn.Cluster.Transport;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Rebalance;

/// <summary>Decides which erasure code a layout change leads to, and plans the change. This class is pure.</summary>
/// <remarks>
/// Failure: a code that an administrator asks for is refused if anything is in its way. An automatic change is left
/// out instead, and the plan says why, because nothing may prevent a store from gaining drives.
/// </remarks>
/// <param name="layout">The present layout.</param>
/// <param name="change">The change of the drives.</param>
internal sealed class CodePlanner(StoreLayout layout, LayoutChange change)
{
    private const string Auto = "auto";
    private const string ParityPrefix = "EC:";
    private const string CatchUp = "run 'cairn admin layout apply --code auto'";

    private readonly CodeChoice _present = CodeChoice.Of(layout);
    private readonly LayoutDrive[] _active =
        [.. ChangePlanner.ChangeDrives(layout, change).Where(drive => drive.Duty == LayoutDuty.Active)];

    /// <summary>A sentence about a node that is not known to support a change of the code, or null.</summary>
    public string? NodeObstacle { get; init; }

    /// <summary>A drive of the store is offline.</summary>
    public bool HasFailedDrive { get; init; }

    /// <summary>The sizes of the data and the drives. Null skips the check of the space.</summary>
    public StoreSpace? Space { get; init; }

    /// <summary>The parities that this node's settings name. They count as an administrator's choice.</summary>
    public (int? Standard, int? Reduced) ParitySettings { get; init; }

    /// <param name="code">A code such as "4+4", a parity such as "EC:4", "auto", or null.</param>
    /// <param name="keepsCode">The present code is to stay, now and when the store grows later.</param>
    /// <exception cref="ArgumentException">
    /// The change is refused. The message names the cause and the remedy.
    /// </exception>
    public LayoutPlan Plan(string? code, bool keepsCode)
    {
        if (keepsCode && code is not null)
        {
            throw new ArgumentException(
                "A request cannot both name a code and keep the present one. Omit one of the two.");
        }

        if (keepsCode || _active.Length == 0)
        {
            return FixPresentCode();
        }

        if (code is null)
        {
            return PlanUnasked();
        }

        if (code.Equals(Auto, StringComparison.OrdinalIgnoreCase))
        {
            return PlanCatchUp();
        }

        CodeChoice named = Parse(code);
        return named == _present ? FixPresentCode() : Recode(named, isFixed: true);
    }

    private LayoutPlan PlanUnasked()
    {
        bool isGrowing = _active.Length > layout.Drives.Count(drive => drive.Duty == LayoutDuty.Active);
        if (!isGrowing)
        {
            return Keep(isFixed: null);
        }

        bool isAutomatic = AutomaticCode.IsAutomatic(layout, ParitySettings.Standard);
        if (AutomaticCode.Find(layout, _active) is not { } code)
        {
            return Keep(isFixed: null, isAutomatic ? ExplainKeptCode() : null);
        }

        if (!isAutomatic)
        {
            return Keep(
                isFixed: null,
                $"The code stays {_present}, because an administrator has chosen it. "
                + $"To change it to {code}, {CatchUp}.");
        }

        if (FindSignOfReplacement() is { } sign)
        {
            return Keep(
                isFixed: null,
                $"The code stays {_present}, because {sign}. To change it to {code}, {CatchUp}.");
        }

        try
        {
            return Recode(code, isFixed: null);
        }
        catch (ArgumentException obstacle)
        {
            return Keep(
                isFixed: null,
                $"The code stays {_present} instead of changing to {code}. {obstacle.Message} Afterward, {CatchUp}.");
        }
    }

    // A wider code could need the old drives for good, whereas a code that is kept can be widened at any time.
    private string? FindSignOfReplacement()
    {
        if (change.Drained.Count > 0)
        {
            return "this change replaces drives";
        }

        if (change.Added.Count == 1)
        {
            return "a single new drive may be a replacement";
        }

        return HasFailedDrive ? "the new drives may be replacements for those that are offline" : null;
    }

    private LayoutPlan PlanCatchUp()
    {
        LayoutPlan plan = AutomaticCode.Find(layout, _active) is { } code
            ? Recode(code, isFixed: false)
            : Keep(isFixed: false, ExplainKeptCode());
        if (ParitySettings.Standard is not { } parity)
        {
            return plan;
        }

        string note = $"The code does not follow further growth while the nodes are started with EC:{parity}. "
            + "Remove that setting.";
        return plan with { Notes = [.. plan.Notes, note] };
    }

    private string? ExplainKeptCode()
    {
        int width = CodeWidths.ChooseDefault(_active);
        CodeChoice usual = _present.ChangeTo(width, WidthTable.StandardParityFor(width));
        if (usual == _present)
        {
            return null;
        }

        string flaw = width < _present.Width ? "has fewer shards" : "would survive fewer failures";
        return $"The code stays {_present}, because the default for a store of this size, {usual}, {flaw}.";
    }

    private LayoutPlan FixPresentCode()
    {
        if (NodeObstacle is null || layout.LeastVersion >= ProtocolRange.WithCodeChanges)
        {
            return Keep(isFixed: true);
        }

        return Keep(
            isFixed: true,
            $"An older node can forget that the code is fixed. {NodeObstacle} "
            + "After the update, run 'cairn admin layout apply --keep-code' again.");
    }

    private LayoutPlan Keep(bool? isFixed, string? note = null)
    {
        (LayoutPlan plan, string? shortage) = Forecast(change with { IsCodeFixed = isFixed });
        return plan with { Notes = [.. new[] { note, shortage }.OfType<string>()] };
    }

    private LayoutPlan Recode(CodeChoice code, bool? isFixed)
    {
        if (ParitySettings.Reduced is { } reduced)
        {
            code = code with { ReducedParity = Math.Min(reduced, code.StandardParity) };
        }

        (LayoutPlan plan, string? shortage) = Forecast(change with { Code = code, IsCodeFixed = isFixed });
        if ((FindNewWeakPoint(code) ?? NodeObstacle ?? shortage) is { } obstacle)
        {
            throw new ArgumentException(obstacle);
        }

        CodeChoice safe =
            CodeWidths.RaiseReducedParity(_active, code, CodeWidths.ComputeReducedReads(_active, _present));
        if (safe == code)
        {
            return plan with { Notes = [.. DescribeRecoding(plan)] };
        }

        if (ParitySettings.Reduced is not null)
        {
            throw new ArgumentException(
                $"With the code {code}, REDUCED_REDUNDANCY objects would no longer survive the loss of a node or zone, "
                + $"because the nodes are started with EC:{ParitySettings.Reduced} for that class. "
                + $"Remove that setting, or raise it to EC:{safe.ReducedParity}.");
        }

        return Recode(safe, isFixed);
    }

    private (LayoutPlan Plan, string? Shortage) Forecast(LayoutChange complete)
    {
        LayoutPlan plan = ChangePlanner.Plan(layout, complete);
        if (Space is null)
        {
            return (plan, null);
        }

        (int, int) smallPieces = (SmallPieces.MaxBytes, SmallPieces.GetDataShards(plan.Layout));
        SpaceForecast? forecast = SpaceForecast.Compute(layout, plan.Layout, Space, smallPieces);
        return (plan with { Space = Space, Forecast = forecast }, forecast?.FindShortage(plan.Layout, Space));
    }

    private string? FindNewWeakPoint(CodeChoice code)
    {
        Margin kept = CodeWidths.ComputeMargins(_active, _present).Reads;
        Margin changed = CodeWidths.ComputeMargins(_active, code).Reads;
        if (changed.Drives == 0 && kept.Drives > 0)
        {
            return $"With the code {code}, the loss of one drive would lose data. Choose a code with parity shards.";
        }

        if (changed.Nodes == 0 && kept.Nodes > 0)
        {
            return $"With the code {code}, the loss of one node would lose data, because a node would hold more shards "
                + "of an object than the parity covers. Choose more parity or fewer shards, or add nodes.";
        }

        return null;
    }

    private IEnumerable<string> DescribeRecoding(LayoutPlan plan)
    {
        if (plan.Layout.Width > layout.Width)
        {
            yield return $"The store can never again have fewer than {plan.Layout.Width} drives. If the new drives "
                + "are to replace others, use --keep-code, or add and drain them in one request.";
        }

        if (plan.Layout.Width > layout.Width && plan.Layout.Width > _active.DistinctBy(drive => drive.Node).Count())
        {
            yield return "A node will hold several shards of each object, and each write will "
                + $"go to {plan.Layout.Width} drives instead of {layout.Width}, so small writes will cost more.";
        }

        if (Space is not null && _active.FirstOrDefault(drive => !Space.Drives.ContainsKey(drive.Id)) is { } unknown)
        {
            yield return $"The free space of drive {unknown.Id} on {unknown.Node} is unknown, so it was not checked. "
                + "The change waits while a drive is offline or full.";
        }

        if (Space is not null && plan.Forecast?.FindObjectLimit(plan.Layout, Space) is { } limit)
        {
            yield return limit;
        }

        if (layout.IsStopped)
        {
            yield return "Layout changes are paused. Continue them with 'cairn admin layout resume'.";
        }
    }

    private CodeChoice Parse(string code)
    {
        if (code.StartsWith(ParityPrefix, StringComparison.OrdinalIgnoreCase)
            && TryParseCount(code[ParityPrefix.Length..], out byte parity))
        {
            return _present.ChangeTo(CodeWidths.Choose(_active, parity, layout.Width), parity);
        }

        if (code.Split('+') is [var first, var second]
            && TryParseCount(first, out byte data) && TryParseCount(second, out parity))
        {
            return _present.ChangeTo(data + parity, parity);
        }

        throw new ArgumentException(
            "The erasure code is not valid. "
            + "Give the data and parity shards (4+4), the parity alone (EC:4), or 'auto'.");
    }

    private static bool TryParseCount(string text, out byte count) =>
        byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count);
}
