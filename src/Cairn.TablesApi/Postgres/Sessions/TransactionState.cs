using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Tracks the transaction that the client believes it has, although every statement commits by itself.</summary>
/// <remarks>Invariant: wherever PostgreSQL would report that it has undone a write, the client gets an error that says otherwise.</remarks>
internal sealed class TransactionState(MessageChannel channel, SessionSettings settings)
{
    private const int MaxSavepoints = 100;
    private const int MaxNameLength = 128;

    private readonly List<(string Name, long Writes)> _savepoints = [];
    private bool _isFailed;
    private bool? _isReadOnly;

    public bool IsInBlock { get; private set; }

    /// <summary>The statements that may have changed something, in this block or, outside a block, since the last ReadyForQuery.</summary>
    public long Writes { get; private set; }

    /// <summary>The letter that ReadyForQuery carries.</summary>
    public char Status => (IsInBlock, _isFailed) switch { (false, _) => 'I', (_, false) => 'T', _ => 'E' };

    public void Begin() => IsInBlock = true;

    public void SetReadOnly(bool? isReadOnly) => _isReadOnly = isReadOnly ?? _isReadOnly;

    public void Fail() => _isFailed = IsInBlock;

    public void DemandUsable()
    {
        if (_isFailed)
        {
            throw new SqlStateException(SqlState.FailedTransaction, "A statement of this transaction block has failed. Send ROLLBACK.");
        }
    }

    public void DemandWritable()
    {
        if (_isReadOnly ?? settings.IsReadOnly)
        {
            throw new SqlStateException(SqlState.ReadOnlyTransaction, "A read-only transaction cannot change tables.");
        }
    }

    public void CountWrite()
    {
        // A client can also roll back by disconnecting, and no error could reach it then.
        if (Writes++ == 0 && IsInBlock)
        {
            channel.SendWarning("Cairn commits each statement immediately. ROLLBACK cannot undo this statement.");
        }
    }

    /// <summary>Ends the transaction even if it throws, and returns the command tag.</summary>
    public string End(bool isCommit)
    {
        (bool isRollback, long writes) = (!isCommit || _isFailed, Writes);
        (IsInBlock, _isFailed, _isReadOnly, Writes) = (false, false, null, 0);
        _savepoints.Clear();
        settings.EndTransaction(!isRollback);
        DemandNoWrites(isRollback ? writes : 0);
        return isRollback ? "ROLLBACK" : "COMMIT";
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
                SqlState.LimitExceeded, $"A transaction can have {MaxSavepoints} savepoints with names of {MaxNameLength} characters.");
        }

        _savepoints.Add((name, Writes));
    }

    public void Release(string name) => KeepSavepoints(IndexOf(name));

    public void RollBackTo(string name)
    {
        KeepSavepoints(IndexOf(name) + 1);
        DemandNoWrites(Writes - _savepoints[^1].Writes);
        _isFailed = false;
    }

    private static void DemandNoWrites(long writes)
    {
        if (writes > 0)
        {
            throw new SqlStateException(SqlState.NotSupported, "Nothing was rolled back, because Cairn commits each statement immediately. "
                + $"Any changes of {writes} statement(s) remain in effect; reverse them with further statements.");
        }
    }

    private void KeepSavepoints(int count) => _savepoints.RemoveRange(count, _savepoints.Count - count);

    private int IndexOf(string name) => _savepoints.FindLastIndex(savepoint => savepoint.Name == name) is >= 0 and var index
        ? index
        : throw new SqlStateException(SqlState.UnknownSavepoint, $"The savepoint {name} does not exist.");
}
