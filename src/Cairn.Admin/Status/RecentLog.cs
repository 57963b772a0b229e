using Cairn.Client.Admin;
using Cairn.Telemetry;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Status;

/// <summary>Keeps the latest entries of this process's log in memory, for the admin API.</summary>
/// <remarks>
/// Invariant: sequence numbers begin at the start time in microseconds, so that a follower's number from an earlier process is
/// outside this one's range. Concurrency: any caller.
/// </remarks>
public sealed class RecentLog(TimeProvider time) : ILoggerProvider
{
    /// <summary>Characters of an entry: room for an exception with the top of its stack.</summary>
    private const int MaxMessage = 4096;

    private readonly Lock _gate = new();
    private readonly Queue<LogLine> _lines = new();
    private readonly long _origin = time.GetUtcNow().ToUnixTimeMilliseconds() * 1000;
    private long _count;
    private volatile LogLevel _changedLevel = LogLevel.None;

    /// <summary>The names of the levels, by their number.</summary>
    internal static string[] Levels { get; } = ["trace", "debug", "information", "warning", "error", "critical"];

    /// <summary>The least severe level that an operator has asked for while the node runs; null: the configured one counts.</summary>
    public LogLevel? ChangedLevel
    {
        get => _changedLevel is not LogLevel.None and var level ? level : null;
        internal set => _changedLevel = value ?? LogLevel.None;
    }

    public ILogger CreateLogger(string categoryName) => new Writer(this, categoryName);

    public void Dispose()
    {
        // There is nothing but memory.
    }

    internal LogAnswer Find(LogQuestion question, string node)
    {
        LogLine[] unseen;
        long last, overwritten;
        lock (_gate)
        {
            last = _origin + _count;
            long after = question.After?.GetValueOrDefault(node) ?? 0;
            bool isFollowing = after >= _origin && after <= last;
            unseen = [.. _lines.Where(line => !isFollowing || line.Sequence > after)];
            overwritten = isFollowing ? last - after - unseen.Length : 0;
        }

        LogLine[] matching = Array.FindAll(unseen, line =>
            Array.IndexOf(Levels, line.Level) >= (int)question.Level
            && !(line.Time < question.Since || line.Time >= question.Until)
            && (question.Text is null || LiveText.HasWords($"{node} {line.Source} {line.Message}", question.Text)));
        int first = matching.Length;
        for (int size = 0; first > 0 && matching.Length - first < question.Limit && size < LiveLimits.MaxAnswerText; first--)
        {
            size += matching[first - 1].Message.Length;
        }

        return new LogAnswer([.. matching.Skip(first).Select(line => line with { Node = node })], overwritten + first, last);
    }

    private void Add(LogLevel level, string source, string message)
    {
        lock (_gate)
        {
            if (_lines.Count == LiveLimits.MaxEntries)
            {
                _lines.Dequeue();
            }

            _count++;
            _lines.Enqueue(new LogLine(
                time.GetUtcNow(), Node: "", _origin + _count, Levels[(int)level], source, LiveText.Cut(message, MaxMessage) ?? ""));
        }
    }

    private sealed class Writer(RecentLog log, string source) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel < LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                log.Add(logLevel, source, exception is null ? formatter(state, null) : $"{formatter(state, exception)}\n{exception}");
            }
        }
    }
}
