using System.Buffers.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Execution;

/// <summary>Ends a worker before it outgrows the memory that is reserved for it.</summary>
/// <remarks>
/// Purpose: DuckDB's limit does not cover lists, strings or its parser, and one kill by the kernel can stop a whole container.
/// The watch has a thread of its own in the worker, so a busy node cannot delay it. A limit on the address space would also
/// count the memory that allocators map and never touch, and would fail statements that fit.
/// </remarks>
internal sealed class MemoryWatch : IDisposable
{
    /// <summary>Tells the node why the worker has ended.</summary>
    public const int ExitCode = 3;

    /// <summary>For what the reading misses (compiled code, page tables), and for what a statement touches between two readings.</summary>
    private const long MarginBytes = 28 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    private readonly ManualResetEventSlim _isWorking = new(initialState: false, spinCount: 0);

    public MemoryWatch(long processBytes)
    {
        SafeFileHandle statm = File.OpenHandle("/proc/self/statm");
        new Thread(() => Watch(statm, processBytes - MarginBytes)) { IsBackground = true }.Start();
    }

    /// <summary>The resident memory of a process without the pages of files, which are shared and can be evicted.</summary>
    /// <param name="statm">The file of that name in the process's folder below /proc.</param>
    public static long ReadPrivateBytes(SafeFileHandle statm)
    {
        // The line begins with three numbers of pages: mapped, resident, and resident from files.
        Span<byte> line = stackalloc byte[128];
        line = line[..RandomAccess.Read(statm, line, 0)];
        line = line[(line.IndexOf((byte)' ') + 1)..];
        return Utf8Parser.TryParse(line, out long resident, out int length)
            && Utf8Parser.TryParse(line[(length + 1)..], out long shared, out _)
                ? (resident - shared) * Environment.SystemPageSize
                : 0;
    }

    /// <summary>Answers a request under the watch. An idle worker does not grow, so the watch sleeps between requests.</summary>
    public WorkerAnswer Run(WorkerSession session, WorkerRequest request)
    {
        _isWorking.Set();
        WorkerAnswer answer = session.Answer(request);
        _isWorking.Reset();
        return answer;
    }

    public void Dispose() => _isWorking.Dispose();

    private void Watch(SafeFileHandle statm, long limitBytes)
    {
        do
        {
            _isWorking.Wait();
            Thread.Sleep(Interval);
        }
        while (ReadPrivateBytes(statm) <= limitBytes);
        Sandbox.Exit(ExitCode);
    }
}
