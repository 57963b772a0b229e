using Cairn.Tables.Catalog;

namespace Cairn.Tables.Engine;

/// <summary>Generates row ids in SQL, in the same forms as <see cref="RowIds"/>.</summary>
public static class IdSql
{
    /// <summary>Returns an expression for a new id, or null if SQL cannot generate ids with these settings and this type.</summary>
    public static string? FindGenerator(TableSettings settings, string idType)
    {
        if (idType is "int" or "long" || settings is { IdStrategy: "snowflake" } or { IdStrategy: "user_provided", IsIdGenerated: false })
        {
            return null;
        }

        string id = settings.IdStrategy == "custom" ? "strftime(now(), '%Y%m%d%H%M%S%g') || right(uuid()::VARCHAR, 12)" : "uuidv7()";
        return settings.IdPrefix.Length == 0 ? id : $"{SqlText.Text(settings.IdPrefix)} || {id}";
    }
}
