using System.Collections.Immutable;
using Cairn.Tables;
using Cairn.Tables.Names;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The run-time parameters of a session.</summary>
/// <remarks>
/// Invariant: as in PostgreSQL, a rollback undoes SET, and every end of a transaction undoes SET LOCAL.
/// </remarks>
internal sealed class SessionSettings
{
    public const string Semantics = "cairn.postgres_semantics";

    // Every savepoint can keep its own values, so both limits are small.
    public const int MaxCustomParameters = 32;
    private const int MaxValueLength = 1_024;

    private static readonly ImmutableDictionary<string, string> Defaults =
        SettingRule.All.ToImmutableDictionary(rule => rule.Name, rule => rule.Default);

    private static readonly string[] ReportedNames =
        [.. SettingRule.All.Where(rule => rule.IsReported).Select(rule => rule.Name)];

    private readonly MessageChannel _channel;
    private readonly Dictionary<string, string> _reported = [];
    private readonly ImmutableDictionary<string, string> _initial;
    private ImmutableDictionary<string, string> _committed;
    private SettingValues _values;
    private (string Text, SearchPath Path)? _parsedPath;

    /// <summary>Applies the parameters of the startup message and reports the resulting values to the client.</summary>
    public SessionSettings(
        MessageChannel channel, IEnumerable<KeyValuePair<string, string>> requested, bool hasPostgresSemantics)
    {
        _channel = channel;
        Dictionary<string, string> startup = new(requested);
        startup.Remove("user", out string? user);
        _initial = Defaults.SetItem(Semantics, hasPostgresSemantics ? "on" : "off")
            .SetItem("session_authorization", user ?? "");
        _values = new SettingValues(_initial, []);
        Report();
        foreach ((string name, string value) in startup)
        {
            try
            {
                Set(name, value);
            }
            catch (Exception failure) when (failure is SqlStateException or TableException
                && SettingRule.Find(name) is null or { Name: "TimeZone" or "DateStyle" or "client_encoding" })
            {
                // Drivers send their machine's time zone and the like by themselves, and then use the values that the server reports.
                channel.SendWarning(failure.Message);
            }
        }

        _initial = _values.Session;
        _committed = _initial;
    }

    /// <summary>The current values, sorted by name.</summary>
    public IEnumerable<(string Name, string Value)> Values =>
        _values.Session.Keys.Order(StringComparer.OrdinalIgnoreCase).Select(name => (name, Get(name)));

    public bool IsReadOnly => Get("transaction_read_only") == "on";

    /// <summary>The isolation level of the current transaction, in lower case.</summary>
    public string Isolation => Get("transaction_isolation");

    public SqlDialect Dialect => new()
    {
        IsPostgres = true,
        HasPostgresSemantics = Get(Semantics) == "on",
        TimeZone = Get("TimeZone"),
    };

    public SearchPath SearchPath
    {
        get
        {
            string text = Get("search_path");
            if (_parsedPath?.Text != text)
            {
                _parsedPath = (text, SearchPath.Parse(text, Get("session_authorization"))!);
            }

            return _parsedPath.Value.Path;
        }
    }

    public TimeSpan StatementTimeout => GetTimeout("statement_timeout");

    public TimeSpan LockTimeout => GetTimeout("lock_timeout");

    public TimeSpan IdleTransactionTimeout => GetTimeout("idle_in_transaction_session_timeout");

    /// <summary>Returns the current value of a parameter, given the standard spelling of its name.</summary>
    public string Get(string name) =>
        _values.Local.GetValueOrDefault(name) ?? _values.Session[IsOfTransaction(name) ? $"default_{name}" : name];

    /// <summary>A null value restores the value that the session started with.</summary>
    public void Set(string name, string? value, bool isLocal = false) =>
        Store(FindRule(name), Check(name, value), isLocal);

    /// <summary>Returns the value that <see cref="Set"/> would store, or throws its error.</summary>
    public string Check(string name, string? value)
    {
        SettingRule rule = FindRule(name);
        if (!_values.Session.ContainsKey(rule.Name) && _values.Session.Count >= Defaults.Count + MaxCustomParameters)
        {
            throw new SqlStateException(
                SqlState.LimitExceeded,
                $"A session can define {MaxCustomParameters} parameters of its own. Reuse their names.");
        }

        if (value is null)
        {
            return _initial.GetValueOrDefault(rule.Name, rule.Default);
        }

        if (value.Length <= MaxValueLength && rule.Read(value) is { } accepted)
        {
            return accepted;
        }

        if (rule.IsLimited)
        {
            throw new SqlStateException(
                SqlState.NotSupported,
                $"Cairn does not support this value for {rule.Name}, which remains '{Get(rule.Name)}'.");
        }

        throw TableException.Invalid(
            SqlCondition.InvalidParameterValue,
            $"The value for {rule.Name} is invalid or too long. Use a value such as '{rule.Default}'.");
    }

    /// <summary>This cannot fail if each assignment has passed <see cref="Check"/> before.</summary>
    public void Apply(IEnumerable<SettingAssignment> assignments)
    {
        (SettingAssignment Call, string Value)[] accepted =
            [.. assignments.Select(call => (call, Check(call.Name, call.Value)))];
        foreach ((SettingAssignment call, string value) in accepted)
        {
            Store(FindRule(call.Name), value, call.IsLocal);
        }
    }

    /// <summary>
    /// Restores the values that the session started with. The modes of the current transaction remain.
    /// </summary>
    public void Reset() =>
        Restore(new SettingValues(
            _initial, _values.Local.RemoveRange(_values.Local.Keys.Where(name => !IsOfTransaction(name)))));

    public SettingValues Save() => _values;

    public void Restore(SettingValues values)
    {
        if (values != _values)
        {
            _values = values;
            Report();
        }
    }

    public void EndTransaction(bool isCommit)
    {
        _committed = isCommit ? _values.Session : _committed;
        Restore(new SettingValues(_committed, []));
    }

    public void Warn(string message) => _channel.SendWarning(message);

    /// <summary>
    /// Such a parameter lasts for one transaction, and otherwise follows its counterpart with the prefix default_.
    /// </summary>
    private static bool IsOfTransaction(string name) => name is "transaction_isolation" or "transaction_read_only";

    /// <summary>A name without a period may be one of PostgreSQL's many other parameters.</summary>
    private static SettingRule FindRule(string name) => SettingRule.Find(name)
        ?? throw new SqlStateException(
            name.Contains('.') ? SqlState.UndefinedObject : SqlState.NotSupported,
            $"Cairn has no parameter {name}. SHOW ALL lists the parameters.");

    private void Store(SettingRule rule, string value, bool isLocal)
    {
        ImmutableDictionary<string, string> session = _values.Session;
        if (isLocal || IsOfTransaction(rule.Name))
        {
            session = session.ContainsKey(rule.Name) ? session : session.Add(rule.Name, rule.Default);
            Restore(new SettingValues(session, _values.Local.SetItem(rule.Name, value)));
        }
        else
        {
            Restore(new SettingValues(session.SetItem(rule.Name, value), _values.Local.Remove(rule.Name)));
        }
    }

    private TimeSpan GetTimeout(string name) =>
        SettingRule.ReadMilliseconds(Get(name)) is > 0 and int ms
            ? TimeSpan.FromMilliseconds(ms)
            : Timeout.InfiniteTimeSpan;

    private void Report()
    {
        foreach (string name in ReportedNames.Where(name => _reported.GetValueOrDefault(name) != Get(name)))
        {
            _reported[name] = Get(name);
            _channel.Send(BackendMessage.ParameterStatus, new FieldWriter().Text(name).Text(_reported[name]));
        }
    }
}
