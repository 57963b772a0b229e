using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>
/// Stores the result of a query as one object, with the caller's permissions on the tables and on the bucket.
/// </summary>
/// <remarks>
/// Failure: the object appears whole or not at all, because it is uploaded after the query has ended.
/// </remarks>
internal sealed class ExportRunner(TableCore core, QueryPlanner planner)
{
    /// <summary>The limit of a single PUT in S3.</summary>
    private const long MaxObjectBytes = 5L << 30;

    /// <returns>The number of rows.</returns>
    public async Task<long> RunAsync(ObjectExport export, QueryRequest request, CancellationToken cancellationToken)
    {
        ICallerBucket bucket = await request.Access.OpenBucketAsync(export.Bucket);
        using QueryOutput output = await TableCore.PlanAsync(async () =>
        {
            QueryJob job = await planner.PlanAsync(request with { Sql = export.Query }, cancellationToken);
            job = job with { Format = export.Format, MaxBytes = MaxObjectBytes, IsWritten = true };
            return await core.Parts.Engine.QueryAsync(job, cancellationToken);
        });
        if (output.IsCut || output.Content.Length > MaxObjectBytes)
        {
            throw TableException.LimitExceeded(
                $"The object would exceed {MaxObjectBytes >> 30} GiB. Use WHERE to write the rows to several objects.");
        }

        string contentType = export.Format switch
        {
            ResultFormat.Parquet => "application/vnd.apache.parquet",
            ResultFormat.Csv => "text/csv; charset=utf-8",
            _ => "application/x-ndjson",
        };
        await bucket.PutAsync(export.Key, contentType, output.Content, cancellationToken);
        return output.Rows;
    }
}
