using System.Runtime.InteropServices;

namespace Cairn.Sql.Execution;

/// <summary>Takes from a worker what it does not need, before it reads any SQL.</summary>
/// <remarks>
/// The check of the syntax tree is the guard; this limits what a fault in DuckDB could do. It needs no privileges. A kernel without
/// Landlock or seccomp, or a container that forbids them, leaves that part out.
/// </remarks>
internal static unsafe partial class Sandbox
{
    private const ulong MaxFileBytes = 16UL << 30;

    private static readonly string[] SystemPaths =
    [
        "/usr", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/urandom", "/proc/self", "/proc/meminfo", "/proc/cpuinfo",
        "/proc/sys/vm", "/sys/fs/cgroup", "/sys/devices/system/cpu", "/sys/kernel/mm",
    ];

    /// <summary>Threads that the caller starts afterwards, such as DuckDB's, are confined like the caller.</summary>
    public static void Enter(string readable, string writable, bool allowsCoreFile)
    {
        const int FileSizeLimit = 1, CoreLimit = 4;
        // The kernel ends this process first when memory runs out.
        TryWrite("/proc/self/oom_score_adj", "1000");
        ulong* limit = stackalloc ulong[] { MaxFileBytes, MaxFileBytes };
        _ = setrlimit(FileSizeLimit, limit);
        ulong* core = stackalloc ulong[] { 0, 0 };
        if (allowsCoreFile && getrlimit(CoreLimit, core) == 0)
        {
            // The soft limit is usually 0, and a process may raise it to the hard limit.
            core[0] = core[1];
        }

        _ = setrlimit(CoreLimit, core);
        string[] runtime = [AppContext.BaseDirectory, RuntimeEnvironment.GetRuntimeDirectory()];

        // This also gives up gaining privileges, without which the kernel accepts no seccomp filter.
        Landlock.TryEnter([readable, .. runtime, .. SystemPaths], writable);
        LimitCalls();
    }

    /// <summary>Ends the process without waiting for any thread.</summary>
    public static void Exit(int code) => ExitAtOnce(code);

    private static void TryWrite(string path, string text)
    {
        try
        {
            File.WriteAllText(path, text);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The worker's own watch on its memory remains.
        }
    }

    /// <summary>Refuses, in all threads: socket, execve, execveat, ptrace, process_vm_readv, process_vm_writev, io_uring_setup.</summary>
    /// <remarks>It also refuses truncate, which Landlock cannot restrict before Linux 6.2.</remarks>
    private static void LimitCalls()
    {
        const ushort Load = 0x20, JumpIfEqual = 0x15, JumpIfAtLeast = 0x35, Return = 0x06;
        const uint Allow = 0x7FFF0000, Refuse = 0x00050001, OtherAbi = 0x40000000;
        const int SetFilter = 1, AllThreads = 1;
        (uint architecture, int seccomp, uint[] refused) = RuntimeInformation.ProcessArchitecture == Architecture.X64
            ? (0xC000003Eu, 317, new uint[] { 41, 59, 322, 101, 310, 311, 425, 76 })
            : (0xC00000B7u, 277, [198, 221, 281, 117, 270, 271, 425, 45]);
        static ulong Step(ushort code, uint operand, int ifTrue = 0, int ifFalse = 0) =>
            code | ((ulong)(byte)ifTrue << 16) | ((ulong)(byte)ifFalse << 24) | ((ulong)operand << 32);

        ulong[] filter =
        [
            Step(Load, 4), Step(JumpIfEqual, architecture, ifFalse: refused.Length + 3),
            Step(Load, 0), Step(JumpIfAtLeast, OtherAbi, ifTrue: refused.Length + 1),
            .. refused.Select((call, index) => Step(JumpIfEqual, call, ifTrue: refused.Length - index)),
            Step(Return, Allow), Step(Return, Refuse),
        ];
        fixed (ulong* steps = filter)
        {
            ulong* program = stackalloc ulong[] { (ulong)filter.Length, (ulong)steps };
            syscall(seccomp, SetFilter, AllThreads, (nint)program, 0);
        }
    }

    [LibraryImport("libc")]
    private static partial nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [LibraryImport("libc")]
    private static partial int getrlimit(int resource, ulong* limits);

    [LibraryImport("libc")]
    private static partial int setrlimit(int resource, ulong* limits);

    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void ExitAtOnce(int code);
}
