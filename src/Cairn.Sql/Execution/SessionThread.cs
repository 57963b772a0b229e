using System.Globalization;
using System.Runtime.InteropServices;

namespace Cairn.Sql.Execution;

/// <summary>The thread that answers requests. It has the node's priority until a request turns out to be long.</summary>
/// <remarks>
/// Purpose: requests for objects go before long statements. But at a low priority, a statement of a few milliseconds waits for many
/// times that on a busy machine. A thread cannot raise its priority again, so one that was lowered ends and another takes over.
/// </remarks>
internal sealed partial class SessionThread
{
    private const int Niceness = 5;

    // What the main thread of a process has. DuckDB's limit on the depth of expressions counts on it.
    private const int StackBytes = 8 << 20;

    private readonly Lock _gate = new();
    private int _id;

    /// <summary>Runs work at the low priority, which the threads that it starts keep.</summary>
    public static void RunLowered(Action work) => Run(() =>
    {
        Lower(ReadId());
        work();
    });

    /// <summary>Calls the step for ever.</summary>
    public void Repeat(Action step)
    {
        while (true)
        {
            Run(() =>
            {
                Volatile.Write(ref _id, ReadId());
                do
                {
                    step();
                }
                while (!IsLowered());
            });
        }
    }

    /// <summary>Lowers the priority for the step that is running. Any thread may call it.</summary>
    public void Lower()
    {
        lock (_gate)
        {
            if (Interlocked.Exchange(ref _id, 0) is not 0 and int id)
            {
                Lower(id);
            }
        }
    }

    private static void Run(ThreadStart work)
    {
        Thread thread = new(work, StackBytes);
        thread.Start();
        thread.Join();
    }

    // On Linux the priority of "a process" is that of the thread with this id.
    private static void Lower(int id) => _ = setpriority(0, id, getpriority(0, id) + Niceness);

    // The C library has this function only from version 2.30 on.
    private static int ReadId() => int.Parse(Path.GetFileName(new FileInfo("/proc/thread-self").LinkTarget!), CultureInfo.InvariantCulture);

    [LibraryImport("libc")]
    private static partial int getpriority(int which, int who);

    [LibraryImport("libc")]
    private static partial int setpriority(int which, int who, int priority);

    /// <summary>The lock keeps the thread from ending, and its id from being given to another, while it is lowered.</summary>
    private bool IsLowered()
    {
        lock (_gate)
        {
            return _id == 0;
        }
    }
}
