namespace Cairn.Sql.Dialect;

/// <summary>
/// The PostgreSQL type of an expression. Numbers, and also dates, are in the order in which they widen.
/// </summary>
internal enum Kind
{
    /// <summary>DuckDB could not bind the expression alone. It usually refuses the whole statement then.</summary>
    Unknown,

    /// <summary>A type without rules in the translator, such as a struct.</summary>
    Other,

    /// <summary>A string literal, NULL or a parameter, which takes its type from its context.</summary>
    Untyped,

    Bool,
    Int2,
    Int4,
    Int8,

    /// <summary>A numeric whose precision and scale are known. DuckDB computes it.</summary>
    Decimal,

    /// <summary>A numeric whose scale depends on its value, such as a quotient. DuckDB holds it as text.</summary>
    Numeric,

    Float4,
    Float8,
    Text,

    /// <summary>Text that is padded with spaces.</summary>
    Char,

    Bytea,
    Date,
    Timestamp,
    TimestampTz,
    Time,
    Interval,
    Uuid,
    Json,
    Jsonb,
    Array,
}
