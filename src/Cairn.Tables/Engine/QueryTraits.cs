namespace Cairn.Tables.Engine;

/// <summary>The constructs of a query that some optimizer of the engine can get wrong.</summary>
[Flags]
public enum QueryTraits
{
    None = 0,

    /// <summary>An ORDER BY.</summary>
    Sort = 1,

    /// <summary>
    /// The outermost query has LIMIT, OFFSET, DISTINCT ON or grouping sets. A filter on its input then has another
    /// effect than the same filter on its result.
    /// </summary>
    RowChoice = 2,

    /// <summary>A subquery has such a clause, or any part of the query takes a sample.</summary>
    NestedRowChoice = 4,

    SetOperation = 8,

    /// <summary>An outer join, or a scalar subquery, which the engine turns into one.</summary>
    OuterJoin = 16,

    /// <summary>A cast of a column to an integer type.</summary>
    IntegerCast = 32,

    /// <summary>A subquery compares two columns with an operator other than equality.</summary>
    NestedInequality = 64,

    /// <summary>A subquery selects a function that returns rows, such as unnest, beside other columns.</summary>
    NestedUnnest = 128,

    /// <summary>A comparison of the result of date_trunc.</summary>
    ComparedTruncation = 256,

    /// <summary>A regular expression that may have ^ or $ in its middle.</summary>
    InnerAnchor = 512,

    /// <summary>A comparison of a row with the rows of a subquery, as in (a, b) NOT IN (SELECT ...).</summary>
    RowSubquery = 1024,

    /// <summary>Two windows are partitioned by different lists with the same number of keys, at least two.</summary>
    SimilarPartitions = 2048,

    /// <summary>The engine may take two different lists of keys in the windows for the same one.</summary>
    ConfusedWindows = 4096,

    /// <summary>A constant interval that may have months.</summary>
    Months = 8192,

    /// <summary>A constant interval that may have days.</summary>
    Days = 16384,

    /// <summary>A constant interval that may have hours or smaller units.</summary>
    Time = 32768,

    /// <summary>A floating-point constant that may be a negative zero.</summary>
    NegativeZero = 65536,

    /// <summary>The rows of a window frame are counted, and the frame may end before it starts.</summary>
    ReversedCount = 131072,

    /// <summary>A distance of a window frame may be NULL, or a number of rows that overflows.</summary>
    ComputedFrame = 262144,

    /// <summary>A function needs the current row in its frame, and a distance of that frame may be negative.</summary>
    SignedFrame = 524288,

    /// <summary>A constant interval is multiplied by a parameter.</summary>
    ScaledByParameter = 1048576,
}
