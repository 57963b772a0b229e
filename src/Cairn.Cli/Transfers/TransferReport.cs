using System.Diagnostics;
using System.Text.Json.Nodes;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cli.Transfers;

/// <summary>Prints what a command does to each entry, counts the failures, and shows the progress.</summary>
/// <remarks>Concurrency: any thread. A lock keeps the lines and the progress bar apart.</remarks>
/// <param name="command">The name of the command, which starts each message.</param>
/// <param name="output">Receives the results. It is flushed whenever the progress is shown.</param>
/// <param name="errors">Receives failures, warnings and the progress.</param>
internal class TransferReport(string command, TextWriter output, TextWriter errors)
{
    /// <summary>After this many failures without any success, the cause is not in single entries.</summary>
    private const int MaxInitialFailures = 1000;

    private const int BarWidth = 12;
    private const int BrokenPipe = 32;
    private const int WindowsBrokenPipe = unchecked((int)0x8007006D);
    private const int WindowsClosingPipe = unchecked((int)0x800700E8);
    private const int WindowsDisconnectedPipe = unchecked((int)0x800700E9);

    private readonly Lock _lock = new();
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private ProgressLine? _progress;
    private long _expectedBytes;
    private long _bytes;
    private long _handled;
    private long _unverified;
    private long _skipped;

    public bool IsJson { get; init; }

    public bool IsQuiet { get; init; }

    public bool HidesProgress { get; init; }

    public bool IsDryRun { get; init; }

    public long Failures { get; private set; }

    /// <summary>The number of entries that were copied, deleted or found to differ.</summary>
    public long Results { get; private set; }

    /// <summary>Whether no entry has been copied, deleted or skipped, and none has failed.</summary>
    public bool IsEmpty => Results == 0 && Failures == 0 && _skipped == 0;

    /// <summary>Whether every entry has been announced with <see cref="Expect"/>, so that the total size is known.</summary>
    public bool HasTotal { get; set; }

    public static bool IsExpected(Exception failure) => RemoteCall.IsServerFailure(failure) || failure is UnauthorizedAccessException;

    public static bool IsOutputClosed(Exception failure) =>
        failure is IOException
        {
            HResult: BrokenPipe or WindowsBrokenPipe or WindowsClosingPipe or WindowsDisconnectedPipe,
        };

    public static bool IsUnreachable(Exception failure) => failure is HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError
    };

    public static string Describe(Exception failure) => failure switch
    {
        OperationCanceledException or TimeoutException => "the server did not respond in time",
        S3Exception { Code: "PreconditionFailed" } => "the object was replaced in the meantime; run the command again",
        HttpRequestException => failure.GetBaseException().Message,
        _ => failure.Message,
    };

    /// <summary>Whether the command should report this failure of one entry and continue with the others.</summary>
    public virtual bool CanContinueAfter(Exception failure) => IsExpected(failure) && !IsUnreachable(failure) && !IsOutputClosed(failure)
        && failure is not S3Exception { Code: "NoSuchBucket" or "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "ExpiredToken" }
        && (Results > 0 || Failures < MaxInitialFailures);

    public void Expect(long bytes) => Interlocked.Add(ref _expectedBytes, bytes);

    public void Advance(long bytes) => Interlocked.Add(ref _bytes, bytes);

    public void CountHandled(int entries) => Interlocked.Add(ref _handled, entries);

    public void CountUnverified() => Interlocked.Increment(ref _unverified);

    /// <summary>Counts an entry that was not copied because an option says so.</summary>
    public void CountSkipped() => Interlocked.Increment(ref _skipped);

    public void Add(string action, string path, long? size, string? target = null)
    {
        string? line = IsQuiet ? null : Format(action, path, size, target);
        lock (_lock)
        {
            Results++;
            if (line is not null)
            {
                HideProgress();
                output.WriteLine(line);
            }
        }
    }

    public void Fail(string path, string reason)
    {
        lock (_lock)
        {
            Failures++;
            WriteFailure(path, reason);
        }
    }

    public virtual void Warn(string message)
    {
        lock (_lock)
        {
            HideProgress();
            output.Flush();
            errors.WriteLine($"cairn {command}: {SafeText.Of(message)}");
        }
    }

    /// <summary>Prints the pending lines and the progress at intervals, until the work has ended.</summary>
    public async Task ShowProgressAsync(Task work, bool isTerminal)
    {
        bool showsBar = isTerminal && !IsQuiet && !HidesProgress;
        TimeSpan interval = TimeSpan.FromSeconds(isTerminal ? 0.2 : 1);
        Task ended = Task.WhenAny(work);
        while (!await ended.EndsWithinAsync(interval, TimeProvider.System))
        {
            lock (_lock)
            {
                output.Flush();
                if (showsBar)
                {
                    (_progress ??= new ProgressLine(errors, isRedirected: false)).Show(DescribeProgress());
                }
            }
        }

        HideProgress();
        await output.FlushAsync();
        if (showsBar && work.IsCompletedSuccessfully && Failures == 0 && _bytes > 0)
        {
            await errors.WriteLineAsync(DescribeProgress());
        }
    }

    public void Summarize()
    {
        if (_unverified > 0 && !IsQuiet)
        {
            Warn($"only the size of {_unverified:N0} of the objects was checked, because their ETags are not checksums");
        }

        if (_skipped > 0 && !IsQuiet)
        {
            Warn($"skipped {_skipped:N0} of the sources because of --no-overwrite or --ignore-glacier-warnings");
        }

        if (Failures > 1)
        {
            Warn($"{Failures:N0} files or objects failed");
        }
    }

    protected virtual string Format(string action, string path, long? size, string? target) => IsJson
        ? new JsonObject { ["action"] = action, ["path"] = path, ["target"] = target, ["size"] = size, ["dryRun"] = IsDryRun }
            .ToJsonString()
        : SafeText.Of($"{(IsDryRun ? "(dry run) " : "")}{action}: {path}{(target is null ? "" : " to ")}{target}");

    protected virtual void WriteFailure(string path, string reason)
    {
        Warn($"{path}: {reason}");
        if (IsJson)
        {
            output.WriteLine(new JsonObject { ["action"] = "error", ["path"] = path, ["error"] = reason }.ToJsonString());
        }
    }

    private string DescribeProgress()
    {
        string speed = $"{ByteSize.Format(_bytes / Stopwatch.GetElapsedTime(_startedAt).TotalSeconds)}/s";
        if (!HasTotal || _expectedBytes == 0)
        {
            return _bytes == 0 ? $"{_handled:N0} done" : $"{ByteSize.Format(_bytes)}, {speed}, {_handled:N0} done";
        }

        string bar = new('#', (int)Math.Min(BarWidth, BarWidth * _bytes / _expectedBytes));
        return $"[{bar,-BarWidth}] {ByteSize.Format(_bytes)} of {ByteSize.Format(_expectedBytes)}, {speed}, {_handled:N0} done";
    }

    private void HideProgress()
    {
        _progress?.Dispose();
        _progress = null;
    }
}
