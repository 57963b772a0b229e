namespace Cairn.Objects.Changes;

/// <summary>Adapts the number of items in flight to what a target can take.</summary>
/// <remarks>
/// Rule: the window doubles in each round trip until the target first fails. A failure halves it, and it then grows by one item in each
/// round trip. Without this, a target that throttles would be flooded again after every backoff.
/// See: RFC 5681, slow start and congestion avoidance.
/// </remarks>
internal sealed class DeliveryWindow
{
    /// <summary>Any target is expected to handle this many requests at once.</summary>
    private const int MinSize = 8;

    private double _size = MinSize;
    private bool _hasFailed;

    public int Size => (int)_size;

    public void Grow(int maxSize) => _size = Math.Min(maxSize, _size + (_hasFailed ? 1 / _size : 1));

    public void Shrink()
    {
        _size = Math.Max(MinSize, _size / 2);
        _hasFailed = true;
    }
}
