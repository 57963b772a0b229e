using Cairn.Tables;
using Cairn.Tables.Queries;
using Cairn.Tables.Transactions;
using Cairn.TablesApi.Postgres.Cursors;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>
/// The transaction of a session: a block from BEGIN, or else the statements up to the next ReadyForQuery.
/// </summary>
/// <remarks>
/// Invariant: wherever PostgreSQL would report that it has undone a change that Cairn has already committed, the client
/// gets an error that says otherwise.
/// </remarks>
internal sealed class TransactionState(SessionSettings settings, TableSession tables, NamedObjects<Portal> portals)
{
    private const int MaxSavepoints = 100;
    private const int MaxNameLength = 128;
    private const string IdleTimeoutState = "25P03";
    private const string ConflictState = "40001";

    private readonly List<(string Name, long Commits, SettingValues Settings)> _savepoints = [];

    public TableSession Tables => tables;

    public bool IsInBlock { get; private set; }

    /// <summary>Whether a statement has failed, so that the transaction can no longer commit.</summary>
    public bool IsFailed { get; private set; }

    /// <summary>Whether the transaction has changed anything that is not temporary.</summary>
    public bool HasWrites => tables.Commits > 0 || tables.HasPendingChanges;

    /// <summary>The letter that ReadyForQuery carries.</summary>
    public char Status => (IsInBlock, IsFailed) switch { (false, _) => 'I', (_, false) => 'T', _ => 'E' };

    /// <summary>The time after which a silent client is disconnected, or null if there is no limit.</summary>
    public TimeSpan? IdleLimit
    {
        get
        {
            TimeSpan? left = tables.TimeLeft < TimeSpan.Zero ? TimeSpan.Zero : tables.TimeLeft;
            TimeSpan idle = IsInBlock ? settings.IdleTransactionTimeout : Timeout.InfiniteTimeSpan;
            return idle == Timeout.InfiniteTimeSpan || left < idle ? left : idle;
        }
    }

    public static SqlStateException IdleTooLong() => new(
        IdleTimeoutState,
        "The transaction was rolled back, because it exceeded idle_in_transaction_session_timeout or the time limit of "
        + "transactions. Connect again, and commit sooner.");

    /// <summary>The block keeps its isolation level even if a statement changes the session's default.</summary>
    public void Begin()
    {
        settings.Set("transaction_isolation", settings.Isolation);
        IsInBlock = true;
    }

    public void Fail() => IsFailed = true;

    public void DemandUsable()
    {
        if (IsFailed)
        {
            throw new SqlStateException(
                SqlState.FailedTransaction, "A statement of this transaction block has failed. Send ROLLBACK.");
        }
    }

    public void DemandWritable()
    {
        if (settings.IsReadOnly)
        {
            throw new SqlStateException(SqlState.ReadOnlyTransaction, "A read-only transaction cannot change tables.");
        }
    }

    /// <summary>Passes the settings on to the tables. SET and set_config can change them as well as BEGIN.</summary>
    public void ApplySettings()
    {
        bool pinsTables = settings.Isolation == "repeatable read";
        if (pinsTables != tables.PinsTables && tables.HoldsTables)
        {
            throw TableException.Invalid(
                SqlCondition.ActiveTransaction,
                "Set the isolation level before the first statement of the transaction.");
        }

        tables.PinsTables = pinsTables;
    }

    /// <summary>Adds to an error that its transaction cannot be undone completely, if that is so.</summary>
    public SqlStateException Explain(SqlStateException error)
    {
        if (tables.Commits == 0)
        {
            return error;
        }

        // After a serialization failure, clients would repeat the statements that are already committed.
        bool isConflict = error.State == ConflictState;
        return new SqlStateException(
            isConflict ? SqlState.ObjectInUse : error.State,
            $"{error.Message}\nChanges that this transaction or batch may already have committed are not rolled back."
            + (isConflict ? " Leave them out when you run it again." : ""))
        {
            Routine = error.Routine,
        };
    }

    /// <summary>If this fails, the block has ended, and the end of the batch rolls it back.</summary>
    /// <param name="flush">Writes what the session has buffered.</param>
    /// <param name="admit">Returns a request with the caller's current permissions.</param>
    /// <param name="cancellationToken">The transaction may or may not be committed.</param>
    public async Task CommitAsync(Func<Task> flush, Func<Task<QueryRequest>> admit, CancellationToken cancellationToken)
    {
        IsInBlock = false;
        await flush();
        await tables.CommitAsync(tables.HasPendingChanges ? await admit() : null, cancellationToken);
        End(isCommit: true);
    }

    /// <returns>False if some changes were already committed.</returns>
    public async Task<bool> TryRollBackAsync()
    {
        bool isComplete = tables.Commits == 0;
        await tables.EndAsync();
        End(isCommit: false);
        return isComplete;
    }

    public void Save(string name)
    {
        if (!IsInBlock)
        {
            throw new SqlStateException(SqlState.NoTransaction, "SAVEPOINT can be used only after BEGIN.");
        }

        if (_savepoints.Count == MaxSavepoints || name.Length > MaxNameLength)
        {
            throw new SqlStateException(
                SqlState.LimitExceeded,
                $"A transaction can have {MaxSavepoints} savepoints with names of {MaxNameLength} characters.");
        }

        tables.AddSavepoint();
        _savepoints.Add((name, tables.Commits, settings.Save()));
    }

    public void Release(string name) => KeepSavepoints(IndexOf(name));

    public void RollBackTo(string name)
    {
        KeepSavepoints(IndexOf(name) + 1);
        if (tables.Commits != _savepoints[^1].Commits)
        {
            throw NotUndone();
        }

        tables.RestoreSavepoint();
        settings.Restore(_savepoints[^1].Settings);
        IsFailed = false;
    }

    public static SqlStateException NotUndone() => new(
        SqlState.NotSupported,
        "The changes were not rolled back, because the transaction was not atomic and has already committed them. "
        + "Reverse them with further statements.");

    private void End(bool isCommit)
    {
        IsInBlock = false;
        IsFailed = false;
        _savepoints.Clear();
        portals.EndTransaction(isCommit);
        settings.EndTransaction(isCommit);
    }

    private void KeepSavepoints(int count)
    {
        _savepoints.RemoveRange(count, _savepoints.Count - count);
        tables.KeepSavepoints(count);
    }

    private int IndexOf(string name)
    {
        int index = _savepoints.FindLastIndex(savepoint => savepoint.Name == name);
        if (index < 0)
        {
            throw new SqlStateException(SqlState.UnknownSavepoint, $"The savepoint {name} does not exist.");
        }

        return index;
    }
}
