using Cairn.Tables.Catalog;

namespace Cairn.Tables.Engine;

/// <summary>Writes one position delete file for each data file in which it chooses rows.</summary>
/// <param name="From">The data files. It has no log.</param>
/// <param name="Target">Where the delete files go.</param>
/// <param name="Keys">
/// The live rows with one of its keys are chosen, which includes the keys of deletions in its log. If this is null, the rows are chosen
/// that the files' position deletes already name.
/// </param>
public sealed record DeleteJob(TableScan From, FileTarget Target, TableScan? Keys)
{
    /// <summary>It chooses the live rows that have none of the keys instead.</summary>
    public bool IsInverted { get; init; }
}
