using Cairn.TablesApi.Postgres.Sessions;

namespace Cairn.TablesApi.Postgres.Cursors;

/// <summary>A parsed DECLARE, FETCH, MOVE or CLOSE.</summary>
internal abstract record CursorCommand : PortCommand
{
    public sealed record Declare(string Name, bool IsBinary, bool IsScrollable, bool IsHeld) : CursorCommand;

    /// <param name="Name">The cursor.</param>
    /// <param name="Direction">What the count means.</param>
    /// <param name="Count">A negative count goes backward, or counts from the end if the direction is absolute.</param>
    /// <param name="IsMove">The rows are counted but not sent.</param>
    public sealed record Fetch(string Name, FetchDirection Direction, long Count, bool IsMove) : CursorCommand;

    /// <summary>The name is null for CLOSE ALL.</summary>
    public sealed record Close(string? Name) : CursorCommand;
}
