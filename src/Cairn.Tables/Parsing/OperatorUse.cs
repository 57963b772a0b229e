namespace Cairn.Tables.Parsing;

/// <summary>An operator that is written with symbols, and the offsets of its operands in the statement.</summary>
/// <param name="Symbol">The operator, without OPERATOR() around it.</param>
/// <param name="Start">The beginning of the left operand, or of the operator if it is a prefix.</param>
/// <param name="SymbolStart">The beginning of the operator.</param>
/// <param name="SymbolEnd">The end of the operator.</param>
/// <param name="End">The end of the right operand.</param>
internal sealed record OperatorUse(string Symbol, int Start, int SymbolStart, int SymbolEnd, int End)
{
    /// <summary>It is written as OPERATOR(pg_catalog.+), which always has <see cref="Precedence.Other"/>.</summary>
    public bool IsQualified { get; init; }

    /// <summary>The right operand is ANY, SOME or ALL.</summary>
    public bool IsQuantified { get; init; }

    /// <summary>The right operand begins with NOT.</summary>
    public bool PrecedesNot { get; init; }

    /// <summary>The operator and its operands are all that a pair of brackets contains.</summary>
    public bool IsEnclosed { get; init; }
}
