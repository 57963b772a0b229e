namespace Cairn.Primitives.Scheduling;

/// <summary>Marks the drive calls of an asynchronous method, and of all that it starts, as background work.</summary>
/// <remarks>
/// Purpose: background work gets a share of a disk's time while clients wait for that disk, and all of it otherwise.
/// The scope flows with the execution context, so no signature carries it, and a client request allocates nothing.
/// Invariant: disposal ends the scope everywhere, even in a loop or a timer that was started inside it.
/// Concurrency: begin and dispose a scope in the same method. Any thread may change its share.
/// </remarks>
public sealed class BackgroundScope : IDisposable
{
    /// <summary>The largest share, in percent. Clients always keep the rest.</summary>
    public const int MaxShare = 90;

    private static readonly AsyncLocal<BackgroundScope?> Ambient = new();

    private readonly BackgroundScope? _outer = Ambient.Value;
    private readonly Func<int>? _getShare;
    private volatile int _share;
    private volatile bool _isEnded;

    private BackgroundScope(int share) => Share = share;

    private BackgroundScope(Func<int> getShare) => _getShare = getShare;

    /// <summary>The share of the calling code, in percent. It is zero outside background work.</summary>
    public static int CurrentShare => Ambient.Value is { _isEnded: false } scope ? scope.Share : 0;

    /// <summary>Whether the calling code is background work.</summary>
    public static bool IsActive => CurrentShare != 0;

    /// <summary>
    /// The percentage of a busy disk's time that later calls ask for. With zero, they count as calls of a client.
    /// </summary>
    public int Share
    {
        get => _getShare is null ? _share : Math.Clamp(_getShare(), 0, MaxShare);
        set => _share = Math.Clamp(value, 0, MaxShare);
    }

    /// <param name="share">See <see cref="Share"/>.</param>
    public static BackgroundScope Begin(int share) => Ambient.Value = new BackgroundScope(share);

    /// <summary>Begins a scope that asks for its share at each call. Setting its share has no effect.</summary>
    public static BackgroundScope Follow(Func<int> getShare) => Ambient.Value = new BackgroundScope(getShare);

    /// <summary>Leaves background work for a step that clients may wait for, such as one that holds a lock.</summary>
    /// <returns>Null outside background work.</returns>
    public static BackgroundScope? Suspend() => IsActive ? Begin(0) : null;

    public void Dispose()
    {
        _isEnded = true;
        if (Ambient.Value == this)
        {
            Ambient.Value = _outer;
        }
    }
}
