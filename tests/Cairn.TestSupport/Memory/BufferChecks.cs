using Cairn.Primitives.Memory;
using Cairn.TestSupport.Simulation;

namespace Cairn.TestSupport.Memory;

/// <summary>Watches the buffer pool of a test process: overwrites returned buffers, and detects a second return.</summary>
/// <remarks>
/// In a simulation, a second return fails the run, and the world may inject a fault at each rent. Anywhere else it ends the process,
/// because an exception could be caught by the code that made the mistake, and would then fail no test.
/// </remarks>
internal sealed class BufferChecks : IBufferInspector
{
    public const byte Poison = 0xDB;

    [ThreadStatic]
    private static Action? _onDoubleReturn;

    public static void Enable() => BufferPool.Inspector ??= new BufferChecks();

    /// <summary>For tests that return a buffer twice on purpose, on the calling thread.</summary>
    public static int CountDoubleReturns(Action action)
    {
        int count = 0;
        _onDoubleReturn = () => count++;
        try
        {
            action();
            return count;
        }
        finally
        {
            _onDoubleReturn = null;
        }
    }

    public void OnRent() => (SynchronizationContext.Current as SimProcess)?.World.OnRent?.Invoke();

    public void OnReturn(Span<byte> buffer) => buffer.Fill(Poison);

    public void OnDoubleReturn()
    {
        const string Problem = "A pooled buffer was returned twice.";
        if (_onDoubleReturn is { } expected)
        {
            expected();
        }
        else if (SynchronizationContext.Current is SimProcess process)
        {
            process.World.Fail($"{Problem}\n{Environment.StackTrace}");
        }
        else
        {
            Environment.FailFast(Problem);
        }
    }
}
