using Cairn.Tables;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Creates the errors that several parts of COPY report.</summary>
internal static class CopyErrors
{
    public static TableException BadFormat(string message) =>
        TableException.Invalid(SqlCondition.BadFileFormat, message);

    public static TableException BadOption(string message) =>
        TableException.Invalid(SqlCondition.InvalidParameterValue, message);

    public static TableException Syntax(string message) => TableException.Invalid(SqlCondition.SyntaxError, message);

    public static TableException DataAfterEnd() =>
        BadFormat("Data follows the end-of-data marker. Remove one of them.");
}
