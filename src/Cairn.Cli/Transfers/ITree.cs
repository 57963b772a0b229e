namespace Cairn.Cli.Transfers;

/// <summary>One side of a transfer: the files below a folder, or the objects below a prefix.</summary>
/// <remarks>Concurrency: any number of calls can run at once.</remarks>
internal interface ITree : IDisposable
{
    /// <summary>Returns the path or URL of an entry, for messages.</summary>
    string Describe(string name);

    /// <summary>Lists the entries that the filter includes. Entries that cannot be listed are added to the report.</summary>
    /// <param name="isSorted">Whether the caller needs the order of S3 listings.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    IAsyncEnumerable<TreeEntry> ListAsync(bool isSorted, CancellationToken cancellationToken);

    /// <summary>Returns the entry that the user has named, or throws an IOException if there is none.</summary>
    Task<TreeEntry> StatAsync(string name, CancellationToken cancellationToken);

    /// <summary>Whether an entry is known to have this name. A server may refuse to say so.</summary>
    Task<bool> ContainsAsync(string name, CancellationToken cancellationToken);

    ValueTask<ContentReader> OpenAsync(TreeEntry entry, CancellationToken cancellationToken);

    /// <summary>Creates or replaces an entry. If the content cannot be read to its end, the old entry stays as it is.</summary>
    Task WriteAsync(string name, ContentReader content, CancellationToken cancellationToken);

    /// <summary>Throws the IOException that a write would throw because of its name, without changing anything.</summary>
    void CheckWritable(string name, long size);

    /// <summary>Deletes an entry, or throws an IOException if it has changed since it was listed.</summary>
    Task DeleteUnchangedAsync(TreeEntry entry, CancellationToken cancellationToken);

    /// <summary>Deletes up to 1,000 entries, and adds the outcome for each to the report.</summary>
    Task DeleteAsync(IReadOnlyList<TreeEntry> entries, CancellationToken cancellationToken);

    /// <summary>Makes everything that has been written durable.</summary>
    void Flush();
}
