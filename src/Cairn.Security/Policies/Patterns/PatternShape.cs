namespace Cairn.Security.Policies.Patterns;

/// <summary>What follows the literal start of a pattern.</summary>
internal enum PatternShape
{
    /// <summary>Nothing follows.</summary>
    Exact,

    /// <summary>All texts with that start compare alike.</summary>
    Prefix,

    /// <summary>The comparison depends on the rest of the text.</summary>
    Irregular,
}
