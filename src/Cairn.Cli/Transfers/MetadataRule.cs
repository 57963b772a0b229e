namespace Cairn.Cli.Transfers;

/// <summary>Which metadata the copy of an object gets.</summary>
internal enum MetadataRule
{
    /// <summary>The metadata of the source, overridden by the headers that the user gives.</summary>
    Merge,

    /// <summary>The metadata of the source. The user must not give any.</summary>
    Copy,

    /// <summary>Only the headers that the user gives.</summary>
    Replace,
}
