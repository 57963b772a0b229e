using Cairn.Tables.Iceberg;
using Cairn.Tables.Parsing;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Engine;

/// <summary>Runs SQL and writes Parquet: worker processes in production, a model in the simulator.</summary>
/// <remarks>
/// Failure: a TableException says why a statement was refused or stopped. A FileGoneException says that a file of the job is no
/// longer in the store, so that the job has to be planned again.
/// Cancellation: the work is stopped. Files that it has uploaded are orphans.
/// </remarks>
public interface ISqlEngine
{
    /// <summary>Parses one SELECT, refuses what is not safe, and says what it reads.</summary>
    Task<Statement> InspectAsync(ParsedSql sql, CancellationToken cancellationToken);

    /// <summary>Returns the name of the column of each expression as it is written, or an empty text.</summary>
    Task<IReadOnlyList<string>> NameAsync(IReadOnlyList<string> expressions, CancellationToken cancellationToken);

    Task<QueryOutput> QueryAsync(QueryJob job, CancellationToken cancellationToken);

    /// <summary>Returns a job without the files that its plan rules out now. It suits an estimate, and must not be run.</summary>
    Task<QueryJob> PruneAsync(QueryJob job, CancellationToken cancellationToken) => Task.FromResult(job);

    /// <summary>Finds the types of a query's columns and parameters without reading rows. The job may lack parameter values.</summary>
    Task<QueryShape> DescribeAsync(QueryJob job, CancellationToken cancellationToken);

    /// <summary>Writes rows as Parquet files, one for each day, and uploads them.</summary>
    Task<IReadOnlyList<DataFile>> WriteAsync(WriteJob job, CancellationToken cancellationToken);

    /// <summary>Writes and uploads delete files.</summary>
    Task<IReadOnlyList<DataFile>> DeleteAsync(DeleteJob job, CancellationToken cancellationToken);

    /// <summary>Returns a KeyEntry for every row of a scan's files, or else of its log, sorted by the hash. It ignores deletes.</summary>
    Task<Stream> ListKeysAsync(TableScan rows, CancellationToken cancellationToken);

    /// <summary>Reads ranges of an object that never changes, and returns them one after another.</summary>
    /// <param name="stored">The object.</param>
    /// <param name="ranges">They lie within it.</param>
    /// <param name="blockBytes">What the engine's cache lacks is fetched in aligned blocks of this size.</param>
    /// <param name="cancellationToken">Stops fetching.</param>
    Task<byte[]> ReadCachedAsync(
        ListedObject stored, IReadOnlyList<ByteRange> ranges, long blockBytes, CancellationToken cancellationToken);

    /// <summary>Returns an empty stream that can seek, and that need not fit in memory.</summary>
    Task<Stream> CreateScratchAsync();

    /// <summary>Writes and uploads the data files and delete files of a change.</summary>
    Task<ChangeResult> ChangeAsync(ChangeJob job, CancellationToken cancellationToken);

    /// <summary>Reads the footer of a user's Parquet file, which must be a temporary file of the engine.</summary>
    Task<ParquetUpload> DescribeParquetAsync(string path, CancellationToken cancellationToken);

    /// <summary>Turns this many rows from the start of a user's Parquet file into JSON lines.</summary>
    Task<QueryOutput> ReadParquetAsync(ParquetUpload file, long rows, CancellationToken cancellationToken);
}
