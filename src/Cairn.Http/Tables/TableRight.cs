namespace Cairn.Http.Tables;

/// <summary>What a caller may do with tables. An API key has its right and all lower ones; a policy names each by its action.</summary>
public enum TableRight
{
    Read,
    Write,
    Manage,
}
