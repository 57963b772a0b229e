namespace Cairn.Cli.Transfers.Local;

/// <summary>The files below a local folder.</summary>
internal sealed class FolderTree(string root, TransferOptions options, TransferReport report) : ITree
{
    private readonly FolderWriter _writer = new(root, options.Files, options.IsMove, report.Advance);
    private int _listings;

    /// <summary>Whether the folder receives the copies. It may then be missing, and its links are never followed.</summary>
    public bool IsTarget { get; init; }

    public FolderProbe Probe { get; } = new(root, options.Files);

    public string Describe(string name) => LocalFiles.Join(root, name);

    public IAsyncEnumerable<TreeEntry> ListAsync(bool isSorted, CancellationToken cancellationToken)
    {
        FolderWalk walk = new(root, isSorted, IsTarget ? options with { FollowsLinks = false } : options, report)
        {
            Warns = _listings++ == 0 && !IsTarget,
        };
        return (IsTarget && !Path.Exists(root) ? [] : walk.List()).ToAsyncEnumerable();
    }

    /// <summary>Whether a name that the listing lacks may exist all the same, for example behind a link that was skipped.</summary>
    public bool MayContain(string name)
    {
        string path = root;
        string[] segments = name.Split('/');
        foreach ((int index, string segment) in segments.Index())
        {
            path = Path.Join(path, segment);
            FileStatus? status =
                options.Files.Names.Allows(segment) ? options.Files.Find(path, options.FollowsLinks) : null;
            if (status is not { IsFolder: true })
            {
                return status is { } found && (!found.IsFile || index == segments.Length - 1);
            }
        }

        return false;
    }

    public Task<TreeEntry> StatAsync(string name, CancellationToken cancellationToken) =>
        options.Files.Find(Describe(name), followsLink: true) switch
        {
            { IsFile: true } file => Task.FromResult(file.ToEntry(name)),
            null => throw new FileNotFoundException("there is no such file"),
            _ => throw new IOException("this is not a regular file; to upload a stream, pipe it to cairn cp - s3://BUCKET/KEY"),
        };

    public Task<bool> ContainsAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(options.Files.Names.FindWindowsProblem(name) is null && Path.Exists(Describe(name)));

    public ValueTask<ContentReader> OpenAsync(TreeEntry entry, CancellationToken cancellationToken) =>
        new(new FileContent(Describe(entry.Name), options.Files));

    public Task WriteAsync(string name, ContentReader content, CancellationToken cancellationToken) =>
        _writer.WriteAsync(name, content, cancellationToken);

    public void CheckWritable(string name, long size) => _writer.CheckWritable(name, size);

    /// <inheritdoc cref="FolderWriter.DeleteEmptyFolders"/>
    public void DeleteEmptyFolders(string name) => _writer.DeleteEmptyFolders(name);

    public Task DeleteUnchangedAsync(TreeEntry entry, CancellationToken cancellationToken)
    {
        _writer.DeleteUnchanged(entry);
        return Task.CompletedTask;
    }

    public Task DeleteAsync(IReadOnlyList<TreeEntry> entries, CancellationToken cancellationToken)
    {
        foreach (TreeEntry entry in entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                _writer.DeleteUnchanged(entry);
                report.Add(TreeDeletion.Action, Describe(entry.Name), entry.Size);
            }
            catch (IOException failure)
            {
                report.Fail(Describe(entry.Name), failure.Message);
            }
        }

        return Task.CompletedTask;
    }

    public void Flush() => _writer.Flush();

    public void Dispose() => _writer.Dispose();
}
