using System.Diagnostics;
using System.Globalization;
using System.Text;
using Cairn.Primitives.Scheduling;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Pool;

/// <summary>One worker, from the node's side. One caller at a time.</summary>
internal sealed class WorkerProcess : IDisposable
{
    /// <summary>DuckDB holds a footer in about 13 times its stored size, and footers may take a quarter of a statement's memory.</summary>
    private const int MemoryPerFooterByte = 13 * 4;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan InterruptLimit = TimeSpan.FromSeconds(2);

    private readonly Process _process;
    private readonly FileCache _cache;
    private readonly string _folder;
    private readonly string _root;
    private readonly string? _dumpFolder;
    private readonly long _oomKills = ReadOomKills();
    private readonly AsyncLock _sending = new();
    private readonly Action<string> _warn;
    private bool? _readsOnDemand;
    private bool? _keepsFooters = true;
    private bool _isBroken;

    public WorkerProcess(SqlEngineOptions options, WorkerLimits limits, ScratchFolder scratch, FileCache cache)
    {
        (_folder, Limits, _cache) = (scratch.NewWorkerFolder(), limits, cache);
        _root = Path.GetDirectoryName(_folder) + "/";
        (_dumpFolder, _warn, _readsOnDemand) = (options.DumpFolder, options.Warn, options.ReadsOnDemand ? null : false);
        string limitsJson = JsonText.EncodeText(limits with { AllowsCoreFile = _dumpFolder is not null });
        ProcessStartInfo start =
            new(options.WorkerCommand[0], [.. options.WorkerCommand.Skip(1), scratch.CachePath, _folder, limitsJson])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
            WorkingDirectory = _folder,
        };
        // The node's environment holds credentials.
        foreach (string name in start.Environment.Keys
            .Where(name => name != "LD_LIBRARY_PATH" && !name.StartsWith("DOTNET_ROOT", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        start.Environment["TZ"] = "UTC";
        start.Environment["HOME"] = _folder;
        start.Environment["DOTNET_gcServer"] = "0";
        // By default the runtime lets garbage grow to the size of the processor's cache. The value is 4 MiB in hexadecimal.
        start.Environment["DOTNET_GCgen0size"] = "400000";
        // The work is DuckDB's. To compile the rest twice more would only slow the first statements down.
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        _process = Process.Start(start)!;
        Views = new WorkerViews(this);
        Optimizers = new OptimizerSwitch(this);
    }

    public WorkerLimits Limits { get; }

    public WorkerViews Views { get; }

    public OptimizerSwitch Optimizers { get; }

    /// <summary>The files whose reads are served while the worker answers a request.</summary>
    public FileLease? Files { get; set; }

    public string InputPath => Path.Combine(_folder, WorkerProgram.InputName);

    public string OutputPath => Path.Combine(_folder, WorkerProgram.OutputName);

    /// <summary>It answers, and has left room for the next statement.</summary>
    public bool IsUsable =>
        !_isBroken && !_process.HasExited && Directory.Exists(_folder) && ReadSize() < Limits.ProcessBytes / 2;

    /// <summary>Lets the worker read the prepared files of a lease. Call this before writing SQL that names them.</summary>
    public async Task OpenAsync(FileLease files, CancellationToken cancellationToken)
    {
        Files = files;
        if (files.HasTableFiles && _readsOnDemand is null)
        {
            _readsOnDemand = (await CallAsync(new(WorkerAction.RedirectReads, ""), cancellationToken)).Texts.Count > 0;
            if (_readsOnDemand == false)
            {
                _warn("SQL cannot read the files of tables on demand on this system, so it fetches whole files. "
                    + "The files of each statement must fit in the cache (--tables-cache-size).");
            }
        }

        bool keepsFooters = files.FooterBytes * MemoryPerFooterByte <= Limits.StatementBytes;
        if (_keepsFooters != keepsFooters)
        {
            _keepsFooters = null;
            await RunAsync($"SET {WorkerProgram.FooterSetting} = {keepsFooters}", cancellationToken);
            _keepsFooters = keepsFooters;
        }

        await (_readsOnDemand == false ? files.FetchWholeAsync(cancellationToken) : Task.CompletedTask);
    }

    public Task RunAsync(string sql, CancellationToken cancellationToken) => CallAsync(new(WorkerAction.Run, sql), cancellationToken);

    /// <summary>Runs a query of ours and returns the texts of its first column.</summary>
    public async Task<IReadOnlyList<string>> ReadTextAsync(string sql, CancellationToken cancellationToken) =>
        (await CallAsync(new(WorkerAction.Run, sql), cancellationToken)).Texts;

    public async Task<QueryOutput> ReadResultAsync(WorkerRequest request, CancellationToken cancellationToken)
    {
        try
        {
            WorkerAnswer answer = await CallAsync(request, cancellationToken);
            return new QueryOutput(answer.Columns, File.OpenRead(OutputPath), answer.IsCut) { Rows = answer.Rows };
        }
        finally
        {
            File.Delete(OutputPath);
        }
    }

    public async Task<WorkerAnswer> CallAsync(WorkerRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _isBroken = true;
        await SendAsync([.. JsonText.Encode(request), (byte)'\n']);
        await using ServedReads reads = new(Files, SendAsync, cancellationToken);
        string line = await AwaitAnswerAsync(reads, cancellationToken);
        WorkerAnswer answer = JsonText.Decode<WorkerAnswer>(Encoding.UTF8.GetBytes(line), "The worker's response");
        _isBroken = answer.ErrorKind is "FATAL" or "INTERNAL" or "Out of Memory";
        cancellationToken.ThrowIfCancellationRequested();
        reads.ThrowIfFailed();
        string message = answer.Message.Replace(_root, "", StringComparison.Ordinal);
        return answer.ErrorKind switch
        {
            null => answer,
            "FATAL" or "INTERNAL" => throw new WorkerLostException(message.Split('\n')[0]),
            "Out of Memory" => throw OutOfMemory(),
            "IO" => throw new IOException(message),
            WorkerAnswer.OwnError => throw TableException.Invalid(answer.Condition, message),
            _ => throw new TableException(TableError.Invalid, $"{answer.ErrorKind} error: {message}")
            {
                Condition = answer.Condition,
                Position = answer.Position,
            },
        };
    }

    /// <summary>Keeps the worker from being used again, because its state is unknown.</summary>
    public void Retire() => _isBroken = true;

    public void Dispose()
    {
        if (_dumpFolder is not null && _process.HasExited)
        {
            CoreFiles.Keep(_folder, _process.Id, _dumpFolder);
        }

        _process.Kill();
        _process.Dispose();
        ScratchFolder.Remove(_folder);
    }

    /// <summary>How many processes the kernel has killed for lack of memory, in all cgroups.</summary>
    private static long ReadOomKills()
    {
        const string Counters = "/proc/vmstat", Name = "oom_kill ";
        string[] lines = File.Exists(Counters) ? File.ReadAllLines(Counters) : [];
        string? line = lines.FirstOrDefault(each => each.StartsWith(Name, StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.AsSpan(Name.Length), CultureInfo.InvariantCulture);
    }

    private async Task<string> AwaitAnswerAsync(ServedReads reads, CancellationToken cancellationToken)
    {
        (long watched, long? interrupted) = (Stopwatch.GetTimestamp(), null);
        while (true)
        {
            Task<string?> reading = _process.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask();
            while (WatchInterval - Stopwatch.GetElapsedTime(watched) is var left
                && (left <= TimeSpan.Zero || !await reading.EndsWithinAsync(left, TimeProvider.System)))
            {
                await WatchAsync();
                watched = Stopwatch.GetTimestamp();
            }

            string line = await reading ?? throw await ExplainEndAsync();
            if (!line.StartsWith(ReadRequest.Mark))
            {
                return line;
            }

            reads.Start(line);
        }

        async Task WatchAsync()
        {
            await SendAsync([(byte)WorkerRequest.Yield, (byte)'\n']);
            if (ScratchFolder.Measure(_folder) > ScratchSpace.SmallStatementBytes)
            {
                // If this throws, the worker stays broken, so it is ended and its files are removed.
                _cache.CheckSpace();
            }

            if (cancellationToken.IsCancellationRequested)
            {
                // A request has several statements, and an interrupt between two of them is lost. So it is repeated.
                await SendAsync([(byte)'\n']);
                if (Stopwatch.GetElapsedTime(interrupted ??= Stopwatch.GetTimestamp()) > InterruptLimit)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                }
            }
        }
    }

    private TableException OutOfMemory() => new(
        TableError.Stopped,
        $"The statement was stopped because it needs more than {Limits.StatementBytes >> 20} MiB of memory. Select fewer rows, columns "
        + "or groups, or give the node more memory (--memory, or its container's limit) and check --tables-query-memory.")
    {
        Condition = SqlCondition.OutOfMemory,
    };

    /// <summary>A statement that ran out of memory is not repeated, because it would run out again.</summary>
    private async Task<Exception> ExplainEndAsync()
    {
        const int Killed = 128 + 9;
        await _process.WaitForExitAsync().EndsWithinAsync(InterruptLimit, TimeProvider.System);
        return (_process.HasExited ? _process.ExitCode : 0) switch
        {
            MemoryWatch.ExitCode => OutOfMemory(),
            Killed when ReadOomKills() > _oomKills => new TableException(TableError.Stopped, "The kernel killed the SQL worker because "
                + "memory ran out. Give the node more memory, or set --memory to the amount that other processes leave free."),
            _ => new WorkerLostException("The worker process exited."),
        };
    }

    private async Task SendAsync(byte[] line)
    {
        try
        {
            using AsyncLock.Holder turn = await _sending.AcquireAsync(CancellationToken.None);
            await _process.StandardInput.BaseStream.WriteAsync(line);
        }
        catch (IOException)
        {
            throw await ExplainEndAsync();
        }
    }

    private long ReadSize()
    {
        try
        {
            using SafeFileHandle statm = File.OpenHandle($"/proc/{_process.Id}/statm");
            return MemoryWatch.ReadPrivateBytes(statm);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
