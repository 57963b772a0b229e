namespace Cairn.Tables.Parsing;

/// <summary>PostgreSQL's levels of operators, from the loosest to the tightest.</summary>
internal enum Precedence
{
    /// <summary>The token is not an operator.</summary>
    None,
    Or,
    And,
    Not,
    Is,
    Comparison,

    /// <summary>BETWEEN, IN, LIKE, ILIKE and SIMILAR TO.</summary>
    Membership,
    Escape,

    /// <summary>Every operator without a level of its own, which includes || and the JSON operators.</summary>
    Other,
    Sum,
    Product,
    Power,
    TimeZone,
    Collate,
    Sign,
    Cast,
}
