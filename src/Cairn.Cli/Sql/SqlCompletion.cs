using Cairn.Client.Sql;
using PrettyPrompt;
using PrettyPrompt.Completion;
using PrettyPrompt.Consoles;
using PrettyPrompt.Documents;

namespace Cairn.Cli.Sql;

/// <summary>Suggests tables, columns and keywords. Enter begins a new line until a semicolon ends the statement.</summary>
internal sealed class SqlCompletion : PromptCallbacks
{
    private static readonly string[] Keywords =
    [
        "SELECT", "FROM", "WHERE", "GROUP BY", "ORDER BY", "HAVING", "LIMIT", "JOIN", "DISTINCT", "BETWEEN", "INTERVAL", "WITH", "DESCRIBE",
        "SUMMARIZE", "EXPLAIN", "UPDATE", "DELETE", "count", "sum", "avg", "min", "max", "date_trunc", "time_bucket",
    ];

    /// <summary>The columns of each table.</summary>
    public IReadOnlyDictionary<string, string[]> Tables { get; set; } = new Dictionary<string, string[]>();

    protected override Task<IReadOnlyList<CompletionItem>> GetCompletionItemsAsync(
        string text, int caret, TextSpan spanToBeReplaced, CancellationToken cancellationToken)
    {
        string typed = text[spanToBeReplaced.Start..caret];
        KeyValuePair<string, string[]>[] named = [.. Tables.Where(table => text.Contains(table.Key, StringComparison.OrdinalIgnoreCase))];
        IEnumerable<string> columns = (named.Length > 0 ? named : Tables.AsEnumerable()).SelectMany(table => table.Value);
        return Task.FromResult<IReadOnlyList<CompletionItem>>([.. Tables.Keys.Concat(columns).Concat(Keywords).Distinct()
            .Where(word => word.StartsWith(typed, StringComparison.OrdinalIgnoreCase)).Select(word => new CompletionItem(word))]);
    }

    protected override Task<bool> ShouldOpenCompletionWindowAsync(
        string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) =>
        Task.FromResult(char.IsLetter(keyPress.ConsoleKeyInfo.KeyChar) && !SqlSession.IsCommand(text));

    protected override IEnumerable<(KeyPressPattern Pattern, KeyPressCallbackAsync Callback)> GetKeyPressCallbacks() =>
    [
        (new KeyPressPattern(ConsoleModifiers.Control, ConsoleKey.D),
            (text, _, _) => Task.FromResult(text.Length == 0 ? new KeyPressCallbackResult(".quit", null) : null)),
    ];

    protected override Task<KeyPress> TransformKeyPressAsync(
        string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) =>
        Task.FromResult(keyPress.ConsoleKeyInfo is { Key: ConsoleKey.Enter, Modifiers: 0 } && !SqlSession.IsCommand(text)
            && SqlScript.Split(text).Open.Length > 0
                ? new KeyPress(new ConsoleKeyInfo('\n', ConsoleKey.Enter, shift: true, alt: false, control: false))
                : keyPress);
}
