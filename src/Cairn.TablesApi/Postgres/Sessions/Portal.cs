using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>A statement with the values of its parameters. It runs at most once, however often the client executes it.</summary>
internal sealed class Portal(PreparedStatement statement, IReadOnlyList<Parameter> parameters, FormatCodes formats) : IDisposable
{
    public PreparedStatement Statement => statement;

    public IReadOnlyList<Parameter> Parameters => parameters;

    public FormatCodes Formats => formats;

    public bool IsExecuted { get; set; }

    /// <summary>The result of a query that has run.</summary>
    public ResultRows? Rows { get; set; }

    /// <summary>Whether all rows were sent. The result file is then deleted.</summary>
    public bool IsDisposed { get; private set; }

    public bool HasPendingRows => Rows is not null && !IsDisposed;

    /// <summary>The value of <see cref="MessageChannel.Flushes"/> when the query ran.</summary>
    public long RanAtFlush { get; set; }

    public void Dispose()
    {
        IsDisposed = true;
        Rows?.Dispose();
    }
}
