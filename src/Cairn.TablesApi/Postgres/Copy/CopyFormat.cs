namespace Cairn.TablesApi.Postgres.Copy;

internal enum CopyFormat
{
    Text,
    Csv,
    Binary,
}
