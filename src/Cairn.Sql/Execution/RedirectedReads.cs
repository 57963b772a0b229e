using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Cairn.Sql.Files;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Execution;

/// <summary>Serves DuckDB's reads of placeholders from the node's local copies, and asks the node for the bytes that those lack.</summary>
/// <remarks>
/// Purpose: DuckDB's C API cannot register a file system, so this takes the place of the function pread that the library imports.
/// It also takes the place of close, because a query makes hundreds of small reads, and each would otherwise have to open the copy.
/// Failure: a read that cannot be served fails with an I/O error. The node knows the cause, and reports that instead.
/// Concurrency: DuckDB calls it on any of its threads.
/// </remarks>
/// <param name="ask">Sends a request to the node.</param>
internal sealed unsafe partial class RedirectedReads(Action<ReadRequest> ask)
{
    /// <summary>Beyond this many answers of the node, all are forgotten, which only costs further requests.</summary>
    private const int MaxAnswers = 30_000;

    private const int MaxPathBytes = 4_096;

    private static readonly byte[] Ending = Encoding.UTF8.GetBytes(TableFile.PlaceholderEnding);
    private static RedirectedReads? _installed;

    private readonly ConcurrentDictionary<string, LocalCopy> _copies = [];
    private readonly ConcurrentDictionary<long, TaskCompletionSource<ReadResponse>> _asked = [];

    // The descriptors that DuckDB has read from and not yet closed. Null stands for an ordinary file.
    private readonly ConcurrentDictionary<int, OpenPlaceholder?> _open = [];
    private long _requests;
    private volatile bool _isActive;

    /// <summary>Installs the redirection, and has DuckDB read a file through it.</summary>
    /// <param name="folder">The worker's own folder.</param>
    /// <param name="run">Runs statements, and returns the texts of their first column.</param>
    public bool TryInstall(string folder, Func<string, IReadOnlyList<string>> run)
    {
        (_installed, _isActive) = (this, true);
        delegate* unmanaged<int, byte*, nint, long, nint> reading = &Read;
        delegate* unmanaged<int, int> closing = &Close;
        if (!NativeLibrary.TryLoad("duckdb", typeof(RedirectedReads).Assembly, null, out nint library)
            || !ImportTable.TryReplace(library, ["close"], (nint)closing)
            || !ImportTable.TryReplace(library, ["pread", "pread64"], (nint)reading))
        {
            return false;
        }

        const string Name = "check" + TableFile.PlaceholderEnding;
        (FileInfo content, string placeholder) = (new(Path.Combine(folder, "check.parquet")), Path.Combine(folder, Name));
        run($"COPY (SELECT 'redirected' AS word) TO {SqlText.Text(content.FullName)} (FORMAT parquet)");
        TableFile.CreatePlaceholder(placeholder, content.Length);
        _copies[Name] = new LocalCopy(content.FullName, RangeSet.Empty.With([new(0, content.Length)]));
        bool works = run($"SELECT min(word || '') FROM read_parquet({SqlText.Text(placeholder)})") is ["redirected"];
        content.Delete();
        File.Delete(placeholder);

        // If DuckDB closed files in another way, a descriptor that is used again would lead to the wrong file.
        _isActive = works && _open.IsEmpty;
        return _isActive;
    }

    /// <summary>Passes a response of the node to the thread that waits for it.</summary>
    public void Take(ReadResponse response)
    {
        if (_asked.TryRemove(response.Number, out TaskCompletionSource<ReadResponse>? waiter))
        {
            waiter.SetResult(response);
        }
    }

    [UnmanagedCallersOnly]
    private static nint Read(int descriptor, byte* buffer, nint count, long offset)
    {
        try
        {
            return _installed!._isActive && count > 0 && _installed._open.GetOrAdd(descriptor, FindPlaceholder) is { } file
                ? _installed.ReadCopy(file, buffer, count, offset)
                : pread(descriptor, buffer, count, offset);
        }
        catch (Exception failure) when (failure is IOException or OutOfMemoryException)
        {
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static int Close(int descriptor)
    {
        if (_installed!._open.TryRemove(descriptor, out OpenPlaceholder? file))
        {
            file?.Use(path: null, descriptor: -1);
        }

        return close(descriptor);
    }

    private static OpenPlaceholder? FindPlaceholder(int descriptor)
    {
        const int LinkBytes = 32;
        byte* link = stackalloc byte[LinkBytes];
        byte* target = stackalloc byte[MaxPathBytes];
        Utf8.TryWrite(new Span<byte>(link, LinkBytes), $"/proc/self/fd/{descriptor}\0", out _);
        ReadOnlySpan<byte> path = new(target, (int)readlink(link, target, MaxPathBytes) is >= 0 and var length
            ? length
            : throw new IOException("The path of an open file is unknown."));

        // The kernel appends a note to the path of a deleted file. Its holes must not pass for data.
        path = path[(path.LastIndexOf((byte)'/') + 1)..];
        return path.IndexOf(Ending) is >= 0 and var end ? new(Encoding.UTF8.GetString(path[..(end + Ending.Length)])) : null;
    }

    [LibraryImport("libc")]
    private static partial nint pread(int descriptor, byte* buffer, nint count, long offset);

    [LibraryImport("libc")]
    private static partial nint readlink(byte* path, byte* buffer, nint size);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);

    /// <summary>It may read fewer bytes than were requested, and DuckDB then asks for the rest.</summary>
    private nint ReadCopy(OpenPlaceholder file, byte* buffer, nint count, long offset)
    {
        const int NoSuchFile = 2;
        for (LocalCopy? copy = _copies.GetValueOrDefault(file.Name); ; copy = null)
        {
            copy = copy?.Ranges.FindAround(offset) is null ? Ask(file.Name, offset, count) : copy;
            lock (file.Gate)
            {
                if (file.Path != copy.Path && open(copy.Path, 0) is >= 0 and var local)
                {
                    file.Use(copy.Path, local);
                }

                if (file.Path == copy.Path)
                {
                    return pread(file.Descriptor, buffer, (nint)Math.Min(count, copy.Ranges.FindAround(offset)!.End - offset), offset);
                }

                if (Marshal.GetLastPInvokeError() != NoSuchFile)
                {
                    return -1;
                }
            }
        }
    }

    private LocalCopy Ask(string name, long offset, long length)
    {
        ReadRequest request = new(Interlocked.Increment(ref _requests), name, offset, length);
        if (request.Number % MaxAnswers == 0)
        {
            _copies.Clear();
        }

        TaskCompletionSource<ReadResponse> waiter = _asked[request.Number] = new();
        ask(request);
        if (waiter.Task.GetAwaiter().GetResult() is not { Path: { } path, Range: { } range })
        {
            throw new IOException("The node could not fetch the bytes.");
        }

        LocalCopy? known = _copies.GetValueOrDefault(name);
        return _copies[name] = new LocalCopy(path, (known?.Path == path ? known.Ranges : RangeSet.Empty).With([range]));
    }

    /// <summary>A placeholder that DuckDB has open, and the copy that served its last read.</summary>
    private sealed class OpenPlaceholder(string name)
    {
        public Lock Gate { get; } = new();

        public string Name => name;

        public string? Path { get; private set; }

        public int Descriptor { get; private set; } = -1;

        public void Use(string? path, int descriptor)
        {
            _ = Descriptor < 0 ? 0 : close(Descriptor);
            (Path, Descriptor) = (path, descriptor);
        }
    }
}
