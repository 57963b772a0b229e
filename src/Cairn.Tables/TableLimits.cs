namespace Cairn.Tables;

/// <summary>The limits that users can meet. docs/tables/promise.md lists them. Little memory lowers some of them.</summary>
public static class TableLimits
{
    public const int BatchRows = 10_000;
    public const int PageRows = 10_000;
    public const int Columns = 1_000;

    /// <summary>A table that a source creates keeps the other columns free for ADD COLUMN.</summary>
    public const int SourceColumns = 900;

    public const string ColumnRemedy =
        "To free columns, stop new ones with ALTER TABLE ... SET (auto_columns = 0), and drop those that you do not need.";

    public const int IdLength = 255;

    /// <summary>Escaping can make a row six times as long, and the worker reads lines of up to 16 MiB.</summary>
    public const int RowBytes = 2 << 20;

    /// <summary>The full sizes of flushes and compactions are chosen for a worker with this much memory.</summary>
    public const long WriterBytes = 2L << 30;

    /// <summary>Rows times columns that a worker writes in one job. Its memory goes by cells, however empty they are.</summary>
    public const long JobCells = (long)BatchRows * Columns;

    /// <summary>A node may keep a loaded file, or the rows of a COPY, in its cache directory.</summary>
    public const long LoadBytes = 8L << 30;

    /// <summary>Each day is a file of its own.</summary>
    public const int JobDays = 2 * BatchRows;

    public const int StatementLength = 100_000;

    /// <summary>Each object of a statement is authorized separately and has an entry in the file cache.</summary>
    public const int StatementObjects = 10_000;

    /// <summary>Listing this many keys takes a few seconds.</summary>
    public const int StatementListedKeys = 250_000;

    /// <summary>Each different schema in a glob is a branch of a union, which takes time to plan.</summary>
    public const int ObjectSchemas = 100;

    /// <summary>Every query reads the whole log, so writers are refused when folding cannot keep up.</summary>
    public const long LogBytes = 256L << 20;

    public const int LogObjects = 50_000;

    /// <summary>Each lane is an entry in the table's metadata.</summary>
    public const int Lanes = 10_000;

    /// <summary>Each Kafka source has its own connections, threads and buffers on every node.</summary>
    public const int Sources = 64;

    /// <summary>Each partition is a lane.</summary>
    public const int SourcePartitions = 1_000;

    /// <summary>A paged result is computed once and kept in the store.</summary>
    public const int PagedRows = 100_000;

    public const int PagedBytes = 64 << 20;

    /// <summary>Leaves room for escaping within the 4 MiB of a gRPC message.</summary>
    public const int PageBytes = 2 << 20;
}
