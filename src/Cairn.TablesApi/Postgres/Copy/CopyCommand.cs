using Cairn.TablesApi.Postgres.Sessions;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>A parsed COPY whose rows travel over the connection.</summary>
internal abstract record CopyCommand(CopyOptions Options) : PortCommand
{
    /// <summary>Sends the rows of the query.</summary>
    public sealed record ToClient(CopyOptions Options) : CopyCommand(Options);

    /// <param name="Table">The name of the table, as it was written.</param>
    /// <param name="Columns">The list of columns as it was written, with its parentheses, or an empty string.</param>
    /// <param name="Options">The format of the rows.</param>
    public sealed record FromClient(string Table, string Columns, CopyOptions Options) : CopyCommand(Options);
}
