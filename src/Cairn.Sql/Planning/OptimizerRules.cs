using Cairn.Tables.Engine;

namespace Cairn.Sql.Planning;

/// <summary>Decides which optimizers of DuckDB a statement must run without.</summary>
/// <remarks>See: docs/design/sql.md, which shows the wrong result behind each rule.</remarks>
internal static class OptimizerRules
{
    /// <summary>These gain little, and go wrong in too many ways for a rule.</summary>
    public const string AlwaysDisabled = "window_self_join,top_n_window_elimination,join_elimination,common_subplan";

    /// <summary>Returns DuckDB's names, with commas between them.</summary>
    public static string ListDisabled(QueryJob job)
    {
        QueryTraits traits = job.Statement.Traits;
        foreach (NamedQuery view in job.Statement.Views)
        {
            traits |= view.Traits;
            traits |= view.Traits.HasFlag(QueryTraits.RowChoice) ? QueryTraits.NestedRowChoice : QueryTraits.None;
        }

        string For(QueryTraits any, string names) => (traits & any) == QueryTraits.None ? "" : $",{names}";

        // The boundary of a sort is passed to the scans, even if they have another type or feed an outer join.
        string top = For(QueryTraits.SetOperation | QueryTraits.OuterJoin | QueryTraits.IntegerCast, "top_n");

        // Late materialization is a join that reads the whole table again unless its filter is pushed down.
        return AlwaysDisabled
            + (traits.HasFlag(QueryTraits.Sort) ? top : "")
            + (EqualConstants.MayOccur(traits, job.Parameters) ? ",expression_rewriter,common_subexpressions" : "")
            + For(QueryTraits.NestedRowChoice, "join_filter_pushdown,late_materialization")
            + For(QueryTraits.NestedInequality, "deliminator")
            + For(QueryTraits.SimilarPartitions, "unused_columns")
            + For(QueryTraits.NestedUnnest, "unnest_rewriter")
            + For(QueryTraits.ComparedTruncation | QueryTraits.InnerAnchor, "expression_rewriter");
    }
}
