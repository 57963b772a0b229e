namespace Cairn.Tables.Iceberg;

/// <summary>The numbers are Iceberg's.</summary>
internal enum EntryStatus
{
    Existing = 0,
    Added = 1,
    Deleted = 2,
}
