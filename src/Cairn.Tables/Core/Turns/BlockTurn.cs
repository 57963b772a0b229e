using System.Diagnostics.CodeAnalysis;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Core.Turns;

/// <summary>Keeps a writer's turn from one statement of a transaction to the next.</summary>
/// <remarks>
/// Invariants: a transaction gives up its turn before it waits for another, so there are no deadlocks. It also loses
/// the turn when it is idle, so a client that waits for its user delays nobody for long.
/// Concurrency: the timer runs only between statements, and <see cref="ResumeAsync"/> waits until it has stopped.
/// </remarks>
[SuppressMessage(
    "Design", "CA1001", Justification = "ResumeAsync disposes of the source, also before the session ends.")]
internal sealed class BlockTurn(TableTurns turns, TimeProvider time)
{
    /// <summary>A program sends its next statement well within this time.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromSeconds(2);

    private WriterTurn? _turn;
    private bool _isRunning;
    private (CancellationTokenSource Resumed, Task Expiry)? _pause;

    /// <summary>The table on which the session's last transaction had a conflict.</summary>
    public TableName? Lost { get; set; }

    /// <summary>Runs a statement, during which the turn does not expire.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> statement)
    {
        await ResumeAsync();
        _isRunning = true;
        try
        {
            return await statement();
        }
        finally
        {
            _isRunning = false;
            Pause();
        }
    }

    public async Task TakeAsync(TableName table, CancellationToken cancellationToken)
    {
        await ResumeAsync();
        if (_turn?.Table != table)
        {
            await ReleaseAsync();
            _turn = await turns.TakeAsync(table, cancellationToken);
        }

        if (!_isRunning)
        {
            Pause();
        }
    }

    /// <summary>
    /// A transaction that reads before it writes would lose again if it pinned the table before its turn.
    /// </summary>
    public Task TakeIfLostAsync(TableName table, CancellationToken cancellationToken)
    {
        if (table != Lost)
        {
            return Task.CompletedTask;
        }

        Lost = null;
        return TakeAsync(table, cancellationToken);
    }

    public async Task ReleaseAsync()
    {
        if (_turn is { } turn)
        {
            _turn = null;
            await turn.DisposeAsync();
        }
    }

    public async Task ResumeAsync()
    {
        if (_pause is var (resumed, expiry))
        {
            _pause = null;
            resumed.Cancel();
            await expiry;
            resumed.Dispose();
        }
    }

    private void Pause()
    {
        if (_turn is not null)
        {
            CancellationTokenSource resumed = new();
            _pause = (resumed, ExpireAsync(resumed.Token));
        }
    }

    private async Task ExpireAsync(CancellationToken resumed)
    {
        try
        {
            await Task.Delay(MaxIdle, time, resumed);
            await ReleaseAsync();
        }
        catch (OperationCanceledException)
        {
            // The next statement has begun, and keeps the turn.
        }
    }
}
