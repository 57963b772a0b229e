namespace Cairn.Tables.Engine;

public enum ResultFormat
{
    /// <summary>One JSON object a line.</summary>
    JsonLines,
    Csv,
    Parquet,
}
