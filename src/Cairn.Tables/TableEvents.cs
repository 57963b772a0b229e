namespace Cairn.Tables;

/// <summary>What background work tells the log and the metrics. Handlers must be quick and must not throw.</summary>
public sealed class TableEvents
{
    public event Action<FlushReport>? Flushed;

    /// <summary>A step failed and will be tried again. The text names the step.</summary>
    public event Action<string, Exception>? Failed;

    /// <summary>Compaction, retention, expiry or a backup did something. The text is a sentence.</summary>
    public event Action<string>? Noted;

    /// <summary>Something has stopped until an operator acts. The text names the cause and the remedy.</summary>
    public event Action<string>? Warned;

    internal void OnWarned(string text) => Warned?.Invoke(text);

    internal void OnFlushed(FlushReport report) => Flushed?.Invoke(report);

    internal void OnFailed(string step, Exception failure) => Failed?.Invoke(step, failure);

    internal void OnNoted(string sentence) => Noted?.Invoke(sentence);
}
