using System.Text;
using Cairn.Import.Samples;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.ObjectQueries;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>Globs and partitions choose the right objects within their limits. The class acts as a bucket of a million objects.</summary>
public sealed class ObjectFinderTests : ICallerBucket
{
    private const int Objects = 1_000_000, PageSize = 1_000;

    private int _pages;

    [Theory]
    [InlineData("a/*.csv", "a/b.csv", "a/b/c.csv")]
    [InlineData("a/**/c", "a/c", "a/bc")]
    [InlineData("a/**", "a/b\n/c", "A/b")]
    [InlineData("?.(x)", "😀.(x)", "ab(x)")]
    [InlineData("[0-3^][!a]", "^b", "1/")]
    [InlineData("[[][*][?]{", "[*?{", "[ab{")]
    public void A_glob_matches_whole_keys(string glob, string matching, string other)
    {
        KeyPattern pattern = KeyPattern.Parse($"s3://lake/{glob}");
        Assert.Equal((true, false), (pattern.Matches(matching), pattern.Matches(other)));
    }

    [Theory]
    [InlineData("10", ">", "number", "9", false)]
    [InlineData("10", ">", "text", "9", false)]
    [InlineData("10", "<", "text", "9", false)]
    [InlineData("01", "=", "number", "1", false)]
    [InlineData("1", "=", "text", "1.0", false)]
    [InlineData("1", "=", "parameter", "2", false)]
    [InlineData("2024-01-08", "=", "text", "2024-1-8", false)]
    [InlineData("2024-01-08", ">", "time", "2024-01-08", true)]
    [InlineData("NULL", "=", "text", "NULL", true)]
    public void A_partition_is_excluded_only_if_no_type_can_match(string value, string sign, string kind, string constant, bool expected) =>
        Assert.Equal(expected, new HivePartitions(Refer("**", new ColumnCondition("p", sign, kind, constant))).Excludes($"P={value}/a"));

    [Theory]
    [InlineData("**", 11)]
    [InlineData("**/none", 251)]
    public async Task A_glob_over_a_million_objects_is_refused_early(string glob, int pages)
    {
        TableException refusal = await Assert.ThrowsAsync<TableException>(() => FindAsync(Refer(glob)));
        Assert.Equal((TableError.Invalid, pages), (refusal.Error, _pages));
    }

    [Fact]
    public async Task A_listing_skips_excluded_partitions()
    {
        ObjectScan scan = await FindAsync(Refer("*/*7", new ColumnCondition("p", "=", "number", "4")));
        Assert.Equal(Enumerable.Range(0, 10_000).Select(index => KeyOf(400_007 + (10 * index))), scan.Objects.Select(item => item.Address));
        Assert.Equal(110, _pages);
    }

    [Fact]
    public void A_damaged_address_is_parsed_or_refused() => Mutations.Run(
        [.. "s3://lake/a[*]"u8],
        input => KeyPattern.Parse(Encoding.UTF8.GetString(input)).Matches("a/b"),
        failure => failure is TableException,
        "[", "]", "!", "-", "\\", "**/", "[z-a]");

    [Fact]
    public void A_damaged_CSV_sample_is_read_or_refused() => Mutations.Run(
        [.. "Title\n\na;b;c\n1,5;\"x\ny\";2024-01-18\n2;z;\n"u8],
        Detect,
        failure => failure is TableException,
        "\"", ";", "\r", "\n", "=", " ", "sep=");

    bool ICallerBucket.MayList(string prefix) => true;

    bool ICallerBucket.MayRead(string key) => true;

    Task<StorePage> ICallerBucket.ListAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        int first = 0;
        for (int end = Objects; first < end;)
        {
            int middle = (first + end) / 2;
            (first, end) = string.CompareOrdinal(KeyOf(middle), after) > 0 ? (first, middle) : (middle + 1, end);
        }

        _pages++;
        IEnumerable<int> page = Enumerable.Range(first, Math.Min(PageSize, Objects - first));
        return Task.FromResult(new StorePage([.. page.Select(n => new ListedObject(KeyOf(n), 1, default))], first + PageSize < Objects));
    }

    Task<SourceObject?> ICallerBucket.FindAsync(string key, CancellationToken cancellationToken) =>
        Task.FromResult<SourceObject?>(new(key, key, 1, false, (_, _, _) => Task.FromResult(false)));

    Task ICallerBucket.PutAsync(string key, string contentType, Stream content, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>The detection completes synchronously, because the sample is in memory.</summary>
    private static void Detect(byte[] input) => CsvDetection.DetectAsync(
        AsyncEnumerable.Repeat(new CsvSample("a", input, input, IsComplete: input.Length % 2 == 0), 1),
        new(ObjectFormat.Csv) { SkippedRows = input.Length % 3 }).GetAwaiter().GetResult();

    private static string KeyOf(int number) => $"p={number / 100_000}/{number:D6}";

    private static ObjectReference Refer(string glob, ColumnCondition? condition = null) =>
        new([$"s3://lake/{glob}"], new(ObjectFormat.Csv)) { Filters = condition is null ? [] : [[condition]] };

    private Task<ObjectScan> FindAsync(ObjectReference reference) =>
        new ObjectFinder(new TableAccess("user", (_, _, _) => true) { Buckets = _ => Task.FromResult<ICallerBucket>(this) })
            .FindAsync(reference, default);
}
