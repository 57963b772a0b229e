using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Changes;

/// <summary>Whether this node is to do what any node could do.</summary>
/// <remarks>
/// Rule: the first node of the layout begins at once, each further one when nobody has got on for two seconds more. Whoever got on
/// once need not wait again until another node does the work as well. Two at once do no harm, so nobody has to agree.
/// Concurrency: one caller at a time.
/// </remarks>
/// <typeparam name="T">How far the work is: it rises when somebody gets on.</typeparam>
internal sealed class ChangeTurn<T>(StoreEngine engine)
    where T : struct, IComparable<T>
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <summary>What failed is tried again after so long, since trying may cost the drives as much as the work.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    private (T State, long Since)? _left;
    private long? _failed;
    private bool _isOwn;

    /// <summary>There is work left.</summary>
    /// <param name="state">How far it is.</param>
    /// <param name="pause">What is left may lie for so long, whoever's turn it is.</param>
    public bool IsDue(T state, TimeSpan pause)
    {
        if (_failed is { } failed && engine.Environment.Time.GetElapsedTime(failed) < Retry)
        {
            return false;
        }

        if (_left is not { } left || left.State.CompareTo(state) < 0)
        {
            _left = left = (state, engine.Environment.Time.GetTimestamp());
        }

        return engine.Environment.Time.GetElapsedTime(left.Since) >= pause + (_isOwn ? TimeSpan.Zero : CountBefore() * Wait);
    }

    /// <summary>Nothing is left to do.</summary>
    public void Rest() => _left = null;

    /// <summary>This node got on with the work.</summary>
    public void Keep() => (_isOwn, _failed) = (true, null);

    /// <summary>It did not work now.</summary>
    public void Fail() => _failed = engine.Environment.Time.GetTimestamp();

    /// <summary>Another node does the work as well.</summary>
    public void Yield() => (_isOwn, _left) = (false, null);

    private int CountBefore()
    {
        string? own = null;
        SortedSet<string> nodes = new(StringComparer.Ordinal);
        StorePlacement placement = engine.Placement;
        for (int index = 0; index < placement.Drives.Count; index++)
        {
            LayoutDrive drive = placement.Layout.Drives[index];
            if (drive.Duty != LayoutDuty.Left)
            {
                nodes.Add(drive.Node);
                own = placement.Drives[index].IsOwn ? drive.Node : own;
            }
        }

        return own is null ? 0 : nodes.TakeWhile(node => node != own).Count();
    }
}
