using System.Text;
using System.Text.Json;
using Cairn.Sql.Dialect;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Engine;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>Answers requests with DuckDB.</summary>
internal sealed class WorkerSession(DuckDBConnection connection, string outputPath, RedirectedReads reads)
{
    private const string DescribePrefix = "DESCRIBE SELECT * FROM (";

    private readonly SyntaxEngine _syntax = new(connection);
    private long _writtenRows;

    public static ResultColumn PlanColumn { get; } = new("plan", "VARCHAR");

    public WorkerAnswer Answer(WorkerRequest request)
    {
        bool isDescribing = false;
        try
        {
            if (AnswerOwn(request) is { } own)
            {
                return own;
            }

            // The line break ends a comment at the end of the statement.
            string select = $"{request.Sql}\n";
            isDescribing = true;
            if (request.Action == WorkerAction.Describe)
            {
                return ReadShape(select, request);
            }

            IReadOnlyList<ResultColumn> columns = request.Columns ?? ReadColumns(select, request);
            isDescribing = false;
            if (request.Action == WorkerAction.Explain)
            {
                IEnumerable<string> plan =
                    Read($"EXPLAIN {select}", request, row => row.GetString(1)).SelectMany(text => text.TrimEnd().Split('\n'));
                (select, columns) = ($"SELECT unnest([{SqlText.List(plan.Select(SqlText.Text))}]) AS plan", [PlanColumn]);
                request = request with { Parameters = [] };
            }

            bool isCut = Write(select, columns, request);
            if (isCut)
            {
                // The rest of a stream is worked on, and keeps its memory, until the next statement.
                Read("SELECT 1", request with { Parameters = [] }, _ => 0);
            }

            return new WorkerAnswer { Columns = columns, IsCut = isCut, Rows = _writtenRows };
        }
        catch (DuckDBException failure)
        {
            WorkerAnswer answer = EngineErrors.Describe(failure.Message);
            int? bytes = isDescribing ? answer.Position - DescribePrefix.Length : null;
            return answer with { Position = bytes >= 0 ? CountCharacters(request.Sql, bytes.Value) : null };
        }
        catch (Exception failure) when (failure is OperationCanceledException or InvalidOperationException or IOException or FormatException
            or ArgumentException or InvalidCastException or OverflowException)
        {
            return new WorkerAnswer
            {
                ErrorKind = failure is IOException ? "IO" : "Parameter",
                Condition = failure is OverflowException ? SqlCondition.NumericOutOfRange : SqlCondition.InvalidText,
                Message = failure.Message,
            };
        }
    }

    /// <returns>Null if the request has a user's SELECT to run or describe.</returns>
    private WorkerAnswer? AnswerOwn(WorkerRequest request) => request.Action switch
    {
        WorkerAction.Run => new() { Texts = Read(request.Sql, request, row => row.IsDBNull(0) ? "" : $"{row.GetValue(0)}") },
        WorkerAction.Copy or WorkerAction.WriteParquet => Copy(request),
        WorkerAction.ListKeys => ListKeys(request),
        WorkerAction.Translate => Translate(request.Sql),
        WorkerAction.RedirectReads => new()
        {
            Texts = reads.TryInstall(Path.GetDirectoryName(outputPath)!, sql => Answer(new(WorkerAction.Run, sql)).Texts) ? [""] : [],
        },
        _ => null,
    };

    private WorkerAnswer Translate(string request)
    {
        try
        {
            TranslationJob job = JsonText.Decode<TranslationJob>(Encoding.UTF8.GetBytes(request), "A request");
            _syntax.ViewsHash = job.ViewsHash;
            return new WorkerAnswer { Texts = [JsonText.EncodeText(Translator.Run(job, _syntax))] };
        }
        catch (TableException failure)
        {
            return new WorkerAnswer { ErrorKind = WorkerAnswer.OwnError, Condition = failure.Condition, Message =
                failure.Message };
        }
    }

    /// <summary>DuckDB's parser counts characters, and its later steps count bytes.</summary>
    private static int CountCharacters(string sql, int bytes) =>
        sql.EnumerateRunes().TakeWhile(letter => (bytes -= letter.Utf8SequenceLength) >= 0).Count();

    private static object ValueOf(JsonElement parameter) => parameter.ValueKind switch
    {
        JsonValueKind.Null => DBNull.Value,
        JsonValueKind.True or JsonValueKind.False => parameter.GetBoolean(),
        JsonValueKind.Number => parameter.TryGetInt64(out long whole) ? (object)whole : parameter.GetDouble(),
        _ => parameter.ToString(),
    };

    private List<ResultColumn> ReadColumns(string select, WorkerRequest request) =>
        Read($"{DescribePrefix}{select})", request, row => new ResultColumn(row.GetString(0), row.GetString(1)));

    private WorkerAnswer Copy(WorkerRequest request)
    {
        string? Run(string sql) => PendingStatement.Run(connection, sql);
        string? message = request.Action == WorkerAction.WriteParquet
            ? new ParquetCopy(outputPath, Run).Write(request.Sql, request.Columns!, request.ParquetOptions!)
            : Run(request.Sql);
        if (message is not null)
        {
            return EngineErrors.Describe(message) with { Position = null };
        }

        if (request.FilteredIdType is { } type)
        {
            IdFilters.Add(connection, outputPath, type);
        }

        return new();
    }

    private WorkerAnswer ListKeys(WorkerRequest request)
    {
        using FileStream file = new(outputPath, FileMode.Create, FileAccess.Write, FileShare.Read, 64 << 10);
        using DuckDBCommand command = Prepare(request.Sql, request);
        using DuckDBDataReader rows = command.ExecuteReader();
        Span<byte> entry = stackalloc byte[KeyEntry.SizeBytes];
        while (rows.Read())
        {
            KeyHash hash = new(rows.GetFieldValue<ulong>(0), rows.GetFieldValue<uint>(1));
            new KeyEntry(hash, rows.GetInt32(2), rows.GetInt32(3)).Write(entry);
            file.Write(entry);
        }

        return new();
    }

    private WorkerAnswer ReadShape(string select, WorkerRequest request)
    {
        string?[] types = ParameterTypes.Read(connection, select);
        if (request.Parameters.Count > 0 || types.Length == 0)
        {
            return With(request.Parameters);
        }

        if (TryWith([.. types.Select(ParameterTypes.SampleOf)]) is { } sampled)
        {
            return sampled;
        }

        // A sample was rejected, such as the text in n + $1. Only the parameters that accept no sample remain NULL.
        JsonElement[] chosen = [.. types.Select(_ => JsonElement.Parse("null"))];
        WorkerAnswer shape = With(chosen);
        foreach ((int index, string? type) in types.Index())
        {
            foreach (string? guess in (string?[])[type, "INTEGER"])
            {
                JsonElement[] trial = [.. chosen];
                trial[index] = ParameterTypes.SampleOf(guess);
                if (TryWith(trial) is { } better)
                {
                    (chosen, shape) = (trial, better);
                    break;
                }
            }
        }

        return shape;

        WorkerAnswer With(IReadOnlyList<JsonElement> values) =>
            new() { Columns = ReadColumns(select, request with { Parameters = values }), ParameterTypes = types };

        WorkerAnswer? TryWith(IReadOnlyList<JsonElement> values)
        {
            try
            {
                return With(values);
            }
            catch (DuckDBException)
            {
                return null;
            }
        }
    }

    /// <returns>Whether the result was cut.</returns>
    private bool Write(string select, IReadOnlyList<ResultColumn> columns, WorkerRequest request)
    {
        if (request.Format == ResultFormat.Parquet)
        {
            ParquetCopy copy = new(outputPath, sql =>
            {
                Read(sql, request, _ => 0);
                return null;
            });
            copy.Write(ResultWriter.SelectForParquet(select, columns), columns, "COMPRESSION zstd");
            using FileStream written = File.OpenRead(outputPath);
            _writtenRows = ParquetFooter.CountRows(ParquetFooter.ReadFields(written.SafeFileHandle, written.Length));
            return false;
        }

        using FileStream file = new(outputPath, FileMode.Create, FileAccess.Write, FileShare.Read, 64 << 10);
        ResultWriter writer = new(file, columns, request.Format);
        // A limit spares a sort most of its work, but DuckDB would run a scan below it on one thread. A stream ends that early too.
        string limit = request.IsSorted && request.MaxRows < long.MaxValue ? $" LIMIT {request.MaxRows + 1}" : "";
        string sql = $"SELECT {writer.Expressions} FROM ({select}){limit}";
        try
        {
            return Stream(sql, request, writer, file);
        }
        catch (OperationCanceledException)
        {
            // A thread of DuckDB that fails interrupts the others, and a stream may then tell only of that. Without a stream the cause
            // comes out. An interrupt that the node has asked for is repeated, and ends this statement too.
            Read($"SELECT max(hash(COLUMNS(*))) FROM ({sql})", request, _ => 0);
            throw;
        }
    }

    /// <returns>Whether the result was cut.</returns>
    private bool Stream(string sql, WorkerRequest request, ResultWriter writer, FileStream file)
    {
        using DuckDBCommand command = Prepare(sql, request);
        command.UseStreamingMode = true;
        using DuckDBDataReader rows = command.ExecuteReader();
        for (_writtenRows = 0; rows.Read(); _writtenRows++)
        {
            if (_writtenRows == request.MaxRows || file.Position > request.MaxBytes)
            {
                return true;
            }

            writer.Write(rows);
        }

        return false;
    }

    private List<T> Read<T>(string sql, WorkerRequest request, Func<DuckDBDataReader, T> convert)
    {
        using DuckDBCommand command = Prepare(sql, request);
        using DuckDBDataReader rows = command.ExecuteReader();
        List<T> read = [];
        do
        {
            while (rows.Read())
            {
                read.Add(convert(rows));
            }
        }
        while (rows.NextResult());
        return read;
    }

    private DuckDBCommand Prepare(string sql, WorkerRequest request)
    {
        DuckDBCommand command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (JsonElement parameter in request.Parameters)
        {
            command.Parameters.Add(new DuckDBParameter(ValueOf(parameter)));
        }

        return command;
    }
}
