using System.Security.Cryptography;
using Cairn.Primitives.Memory;
using Cairn.Sql.Files;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Fetches what a statement reads of objects, and defines a view over the local copies for each reference.</summary>
internal sealed class ObjectViews(FileCache cache, CsvDetector detectCsv, MemoryBudget memory)
{
    private const long CacheBytes = 8 << 20;

    // The memory that a string in a list takes apart from its characters.
    private const int StringBytes = 32;

    // The parsed footers of a statement stay in memory, where they take two to three times this size.
    private const long MaxFooterBytes = 64 << 20;
    private const int FootersPerStep = 16;

    // Detecting the columns of text objects reads them, and one statement is often described before it runs.
    private readonly LruCache<ObjectSelect> _selects = new(memory.ScaleCache(CacheBytes));

    // The SQL types of Parquet columns, by the signature of their schema.
    private readonly LruCache<IReadOnlyList<string>> _types = new(memory.ScaleCache(CacheBytes));

    // Detection decompresses and parses in the node's own process, which must keep serving S3.
    private static readonly SemaphoreSlim Detections = new(Math.Max(2, Environment.ProcessorCount / 2));

    public async Task<List<NamedQuery>> FetchAsync(QueryJob job, FileLease lease, WorkerQuery ask, CancellationToken cancellationToken)
    {
        await FetchFootersAsync(job, lease, cancellationToken);
        List<NamedQuery> views = [];
        Dictionary<CachedObject, long> sizes = [];
        foreach (ObjectScan scan in job.Objects)
        {
            CachedObject[] files = [.. scan.Objects.Select(lease.Take)];
            ObjectSelect? select = null;
            List<FileNeed> needs = [.. files.Select(file => new FileNeed(file, null, null))];
            if (IsParquet(scan))
            {
                ParquetObjects parquet =
                    new(scan, files, job.Statement.Columns, file => DescribeAsync(file, ask, cancellationToken));
                (select, needs) = await parquet.PlanAsync();
            }

            // A single object can be larger than the local drive, so the size is checked before anything is fetched.
            foreach ((CachedObject file, var columns, var span) in needs)
            {
                sizes[file] = file.LocalBytes + RangeSet.Empty.With(file.GetMissing(columns, span)).SizeBytes;
            }

            cache.CheckFits(sizes.Values.Sum());
            await cache.FetchAsync(needs, cancellationToken);
            select ??= await SelectTextAsync(scan, files, ask, cancellationToken);
            views.Add(new NamedQuery(scan.Reference.View, select.Sql));
            foreach (string warning in select.Warnings)
            {
                job.Warn(warning);
            }
        }

        return views;
    }

    private static bool IsParquet(ObjectScan scan) => scan.Reference.Options.Format == ObjectFormat.Parquet;

    private async Task FetchFootersAsync(QueryJob job, FileLease lease, CancellationToken cancellationToken)
    {
        long sizeBytes = 0, maxBytes = memory.ScaleCache(MaxFooterBytes);
        IEnumerable<CachedObject> files = job.Objects.Where(IsParquet).SelectMany(scan => scan.Objects).Select(lease.Take).Distinct();
        foreach (CachedObject[] step in files.Chunk(FootersPerStep))
        {
            await cache.FetchAsync(step.Select(file => new FileNeed(file, [], null)), cancellationToken);
            sizeBytes += step.Sum(file => (long)file.Footer.SizeBytes);
            if (sizeBytes > maxBytes)
            {
                throw new TableException(TableError.Stopped, $"The Parquet footers exceed {maxBytes >> 20} MiB. Read fewer objects.");
            }
        }
    }

    private async Task<IReadOnlyList<string>> DescribeAsync(
        CachedObject file, WorkerQuery ask, CancellationToken cancellationToken)
    {
        if (_types.Find(file.Footer.Signature) is { } known)
        {
            return known;
        }

        IReadOnlyList<string> types =
            await ask($"SELECT column_type FROM (DESCRIBE FROM {ScanSql.Read([file.Path])})", cancellationToken);
        if (types.Count != file.Footer.Columns.Count)
        {
            throw TableException.Invalid($"The schema of {file.Source.Address} is damaged. Write the file again.");
        }

        return _types.Put(file.Footer.Signature, types, types.Sum(type => (2L * type.Length) + StringBytes));
    }

    private async Task<ObjectSelect> SelectTextAsync(
        ObjectScan scan, CachedObject[] files, WorkerQuery ask, CancellationToken cancellationToken)
    {
        // A path is never reused for other content.
        ObjectOptions options = scan.Reference.Options;
        string key = Convert.ToHexString(SHA256.HashData(
            JsonText.Encode<object[]>([scan.Reference.Addresses, options, scan.KeyColumns, files.Select(file => file.Path)])));
        if (_selects.Find(key) is { } known)
        {
            return known;
        }

        TextObject[] objects = [.. scan.Objects.Zip(files, (source, file) => TextObject.Open(source.Address, file.Path))];
        await Detections.WaitAsync(cancellationToken);
        try
        {
            ObjectSelect select = options.Format == ObjectFormat.Json
                ? await new JsonObjects(scan, ask).SelectAsync(objects, cancellationToken)
                : new(new CsvObjects(scan, await detectCsv(SampleAsync(), options)).Select(objects), []);
            return _selects.Put(key, select, 2L * select.Sql.Length);
        }
        finally
        {
            Detections.Release();
        }

        async IAsyncEnumerable<CsvSample> SampleAsync()
        {
            foreach (TextObject item in objects)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return await item.SampleAsync(ask, cancellationToken);
            }
        }
    }
}
