namespace Cairn.Tables.Engine;

public enum ObjectFormat
{
    Parquet,
    Csv,
    Json,
}
