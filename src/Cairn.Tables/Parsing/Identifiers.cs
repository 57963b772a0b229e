using System.Text.RegularExpressions;

namespace Cairn.Tables.Parsing;

/// <summary>Quotes identifiers where PostgreSQL's quote_ident does.</summary>
/// <remarks>
/// See: PostgreSQL's manual, "SQL Key Words". All key words need quotes, except the plain non-reserved ones.
/// </remarks>
public static partial class Identifiers
{
    private static readonly string[] KeyWords = """
        all analyse analyze and any array as asc asymmetric authorization between bigint binary bit boolean both case
        cast char character check coalesce collate collation column concurrently constraint create cross current_catalog
        current_date current_role current_schema current_time current_timestamp current_user dec decimal default
        deferrable desc distinct do else end except exists extract false fetch float for foreign freeze from full grant
        greatest group grouping having ilike in initially inner inout int integer intersect interval into is isnull join
        lateral leading least left like limit localtime localtimestamp national natural nchar none normalize not notnull
        null nullif numeric offset on only or order out outer overlaps overlay placing position precision primary real
        references returning right row select session_user setof similar smallint some substring symmetric table
        tablesample then time timestamp to trailing treat trim true union unique user using values varchar variadic
        verbose when where window with xmlattributes xmlconcat xmlelement xmlexists xmlforest xmlnamespaces xmlparse
        xmlpi xmlroot xmlserialize xmltable
        """.Split([' ', '\n']);

    public static string Quote(string name) =>
        Plain().IsMatch(name) && !KeyWords.Contains(name) ? name : $"\"{name.Replace("\"", "\"\"")}\"";

    [GeneratedRegex(@"^[a-z_][a-z0-9_]*\z")]
    private static partial Regex Plain();
}
