using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>The drop of one table, view or namespace.</summary>
internal sealed record DropStep(Command Drop)
{
    /// <summary>The statement does not name what this step drops.</summary>
    public bool IsCascaded { get; init; }

    /// <summary>Names what a cascaded step drops. It is null if the caller may not see that name.</summary>
    public string? Description { get; init; }
}
