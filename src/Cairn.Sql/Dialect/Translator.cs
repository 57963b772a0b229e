using System.Text.Json.Nodes;
using Cairn.Sql.Safety;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>
/// Translates a SELECT of the PostgreSQL port into SQL for which DuckDB computes PostgreSQL's values.
/// </summary>
/// <remarks>
/// Purpose: the meaning of most expressions depends on their types. The translator walks DuckDB's syntax tree, assigns
/// each expression its PostgreSQL type, and prints SQL in which every conversion, time zone and order of NULLs is
/// explicit.
/// An expression without a rule is refused if PostgreSQL has it, and otherwise keeps DuckDB's meaning.
/// Invariant: the statement has passed the safety check, and the printed SQL must pass it again with no further
/// sources.
/// See: docs/design/sql.md.
/// </remarks>
internal static class Translator
{
    /// <summary>The worker must have the views of all tables that the statement reads.</summary>
    public static TranslatedQuery Run(TranslationJob job, ISyntaxEngine engine)
    {
        SourceText source = new(job.Source, job.Dialect is { HasPostgresSemantics: true, IsLenient: false });
        JsonNode statement = engine.Parse(source.Text);

        // The walk renames the sources in the tree, as it did when it checked the statement.
        SyntaxWalk walk = new(statement);
        Translation translation = new(job, source, engine) { Outermost = statement["node"] };
        Ambiguities.CheckIntervals(translation);
        if (source.HasKeyword("variadic"))
        {
            // DuckDB's parser drops the word.
            translation.Refuse("VARIADIC", "Pass the elements as separate arguments.");
        }

        if (source.HasKeyword("similar") && source.Syntax.Tokens.Index()
            .Any(token => source[token.Index] == "escape" && source[token.Index + 1] == "null"))
        {
            translation.Refuse("SIMILAR with ESCAPE NULL", "Omit ESCAPE.");
        }

        if (source.HasKeyword("window") && translation.Erased.HasWindowChain)
        {
            translation.Refuse("a window that extends an extended window", "Repeat the clauses of the first.");
        }

        try
        {
            Relation rows = translation.Queries.Translate(statement["node"]!, new Scope(null), needsNames: true);
            Relation result = rows.Select([.. rows.Columns.Select(column => ToResult(column.Value, translation))]);
            walk.CheckPrinted(engine.Parse(result.Sql));
            IEnumerable<TranslatedColumn> columns = result.Columns.Zip(rows.Columns, (column, original) =>
                new TranslatedColumn(column.Label, column.Value.Kind == Kind.Numeric)
                {
                    JsonType = JsonCasts.FindName(original.Value.Type),
                    IsChar = original.Value.Kind == Kind.Char,
                    IsPadded = original.Value.Type.IsPadded || original.Value.Kind == Kind.Numeric,
                    DecimalType = original.Value.Unpadded is null ? null : original.Value.Type.Sql,
                });
            return new TranslatedQuery(result.Sql, [.. translation.Warnings], [.. columns]);
        }
        catch (ForeignSyntaxException foreign)
        {
            bool expectsMore = translation.IsStrict || translation.Clock != Clock.Utc;
            string warning = $"The statement uses {foreign.Message}, which only DuckDB has. All of it therefore has "
                + "DuckDB's meaning and the time zone UTC.";
            return new TranslatedQuery(null, expectsMore ? [warning] : [], []);
        }
    }

    private static Term ToResult(Term value, Translation translation)
    {
        if (translation.Job.IsForClient && translation.IsStrict)
        {
            translation.RefuseStandIn(value, "as a result");
        }
        else if (translation.Job.IsForClient && value.Type.StandsFor is { } construct)
        {
            translation.Warnings.Add($"Unlike PostgreSQL, Cairn returns {construct} as JSON. Convert it with to_json.");
        }

        if (value.Kind == Kind.Numeric && translation.Job.IsStored)
        {
            translation.Warnings.Add(ResultColumn.RoundingWarning);
            return translation.Casts.Convert(value, SqlType.Parse(ResultColumn.StoredDecimal));
        }

        if (value.Unpadded is not null)
        {
            return translation.Casts.Convert(value, Kind.Numeric);
        }

        if (translation.ShowsExactScales && (value.Type.Element ?? value.Type) is { IsPadded: true } padded
            && !padded.HasDefaultScale)
        {
            translation.Warnings.Add(Casts.PaddingWarning);
        }

        if (value.Type.HasJson && translation.Job.IsForClient)
        {
            return translation.Casts.Convert(value, value.Type.IsJson ? Kind.Text : SqlType.ArrayOf(Kind.Text));
        }

        if (!translation.IsStrict || value.IsParameter)
        {
            return value;
        }

        return value.IsNull ? Term.Cast(value.Sql, Kind.Text) : translation.Casts.Convert(value, value.Type.Standard);
    }
}
