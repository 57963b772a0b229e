namespace Cairn.TablesApi.Postgres.Copy;

internal enum FieldKind
{
    Value,

    /// <summary>NULL, unless the column has the option FORCE_NOT_NULL.</summary>
    Null,

    /// <summary>The text for NULL in quotes. It is a value, unless the column has the option FORCE_NULL.</summary>
    QuotedNull,
}
