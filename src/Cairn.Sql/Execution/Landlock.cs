using System.Runtime.InteropServices;

namespace Cairn.Sql.Execution;

/// <summary>Confines the calling thread, and the threads that it starts afterwards.</summary>
/// <remarks>
/// Invariant: Landlock allows every right that a ruleset does not handle. The ruleset therefore handles all that the
/// kernel accepts, including rights that are newer than this code.
/// See: linux/landlock.h.
/// </remarks>
internal static unsafe partial class Landlock
{
    private const int CreateRules = 444;
    private const int AddRule = 445;
    private const int RestrictSelf = 446;

    // The fields of a ruleset: the rights on files, the rights on the network, and the scopes.
    private const int Files = 0;
    private const int Network = 1;
    private const int Scopes = 2;
    private const int RulesetBytes = 3 * sizeof(ulong);

    private const ulong ReadFile = 1 << 2;
    private const ulong ReadDirectory = 1 << 3;
    private const ulong SignalScope = 1 << 1;

    /// <summary>Allows reading below some paths, everything below one directory, and nothing else.</summary>
    /// <returns>False if the kernel has no Landlock, or a container forbids it.</returns>
    public static bool TryEnter(IEnumerable<string> readable, string writable)
    {
        const int NoNewPrivileges = 38;
        _ = prctl(NoNewPrivileges, 1, 0, 0, 0);
        ulong* handled = stackalloc ulong[] { FindRights(Files), FindRights(Network), FindRights(Scopes) };
        if (!AllowsSignalsBetweenThreads())
        {
            handled[Scopes] &= ~SignalScope;
        }

        nint rules = syscall(CreateRules, (nint)handled, RulesetBytes, 0, 0);
        if (rules < 0)
        {
            return false;
        }

        foreach (string path in readable)
        {
            Allow(rules, path, Directory.Exists(path) ? ReadFile | ReadDirectory : ReadFile);
        }

        Allow(rules, writable, handled[Files]);
        bool isConfined = syscall(RestrictSelf, rules, 0, 0, 0) == 0;
        _ = close((int)rules);
        return isConfined;
    }

    /// <summary>Tries each bit of one field, because the kernel refuses a ruleset with an unknown bit.</summary>
    private static ulong FindRights(int field)
    {
        ulong known = 0;
        ulong* handled = stackalloc ulong[] { 0, 0, 0 };
        for (ulong right = 1; right != 0; right <<= 1)
        {
            handled[field] = right;
            if (syscall(CreateRules, (nint)handled, RulesetBytes, 0, 0) is >= 0 and var rules)
            {
                known |= right;
                _ = close((int)rules);
            }
        }

        return known;
    }

    /// <summary>
    /// The garbage collector stops threads with a signal, including those that started before the confinement. Without
    /// the fix for Landlock's erratum 2, the scope for signals would block that.
    /// </summary>
    private static bool AllowsSignalsBetweenThreads()
    {
        const int ListErrata = 1 << 1;
        const int SecondErratum = 1 << 1;
        nint fixedErrata = syscall(CreateRules, 0, 0, ListErrata, 0);
        return fixedErrata > 0 && (fixedErrata & SecondErratum) != 0;
    }

    private static void Allow(nint rules, string path, ulong rights)
    {
        const int PathBeneath = 1;
        const int OnlyPath = 0x200000;
        if (open(path, OnlyPath) is >= 0 and var handle)
        {
            ulong* rule = stackalloc ulong[] { rights, (ulong)handle };
            syscall(AddRule, rules, PathBeneath, (nint)rule, 0);
            _ = close(handle);
        }
    }

    [LibraryImport("libc")]
    private static partial nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [LibraryImport("libc")]
    private static partial int prctl(int option, nint first, nint second, nint third, nint fourth);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc")]
    private static partial int close(int handle);
}
