using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import;

/// <summary>The rows of a file, to be read once.</summary>
/// <param name="Columns">Types for new columns, where the file says more than its values do.</param>
/// <param name="Rows">Each with its line. A row's payload is valid until the next row is read.</param>
internal sealed record ImportedRows(IReadOnlyList<ColumnDeclaration> Columns, IAsyncEnumerable<(long Line, RowInput Row)> Rows)
{
    /// <summary>Passes the rows to a consumer. If it rejects a row, the error gains the number of that row's line.</summary>
    public async Task<T> PassToAsync<T>(Func<IAsyncEnumerable<RowInput>, Task<T>> consume, CancellationToken cancellationToken)
    {
        long? line = null;
        try
        {
            return await consume(TrackAsync());
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid && line is not null)
        {
            throw Problem.At(line.Value, failure.Message);
        }

        async IAsyncEnumerable<RowInput> TrackAsync()
        {
            await foreach ((long number, RowInput row) in Rows.WithCancellation(cancellationToken))
            {
                line = number;
                yield return row;
                line = null;
            }
        }
    }
}
