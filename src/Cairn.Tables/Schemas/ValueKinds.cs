namespace Cairn.Tables.Schemas;

/// <summary>The kinds of JSON values that a column has been given. The numbers are stored in log objects.</summary>
[Flags]
internal enum ValueKinds
{
    None = 0,
    Boolean = 1,

    /// <summary>A whole number that a double holds exactly.</summary>
    Whole = 2,

    /// <summary>A whole number that only a long holds exactly.</summary>
    Long = 4,
    Fraction = 8,

    /// <summary>A number that neither holds.</summary>
    Huge = 16,

    /// <summary>Also an object or a list, which is kept as its JSON text.</summary>
    Text = 32,
}
