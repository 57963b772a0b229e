using System.IO.Enumeration;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Transfers.Local;

/// <summary>One listing of the regular files below a folder.</summary>
/// <remarks>
/// Invariants: a sorted walk keeps the names of the folders on its current path in memory. An unsorted walk keeps no names.
/// Failure: an entry that cannot be read is added to the report before any later entry is returned.
/// </remarks>
internal sealed class FolderWalk(string root, bool isSorted, TransferOptions options, TransferReport report)
{
    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly HashSet<(ulong, ulong)> _ancestors = [];

    /// <summary>Whether each link or special file that is skipped causes a warning.</summary>
    public bool Warns { get; init; }

    public IEnumerable<TreeEntry> List() => options.Files.Find(root, followsLink: true) is { IsFolder: true } folder
        ? List("", folder)
        : throw new DirectoryNotFoundException(Path.Exists(root) ? $"{root} is not a folder" : $"{root} does not exist");

    private IEnumerable<TreeEntry> List(string prefix, FileStatus folder)
    {
        if (!_ancestors.Add(folder.Identity))
        {
            report.Fail(
                LocalFiles.Join(root, prefix), "the link leads to a folder that contains it; leave it out with --exclude");
            yield break;
        }

        foreach (string child in ReadNames(prefix))
        {
            string name = prefix + child;
            bool isWanted = name.EndsWith('/') ? !options.Filter.ExcludesAllBelow(name) : options.Filter.Includes(name);
            name = name.TrimEnd('/');
            if (!isWanted || FolderWriter.IsDraft(child) || Find(name) is not { } status)
            {
                continue;
            }

            if (status.IsFile)
            {
                yield return status.ToEntry(name);
            }
            else if (status.IsFolder)
            {
                foreach (TreeEntry entry in List(name + "/", status))
                {
                    yield return entry;
                }
            }
            else if (Warns && (options.WarnsOfLinks || !status.IsLink))
            {
                string kind = status.IsLink ? "a symbolic link" : "not a regular file";
                report.Warn($"skipped {LocalFiles.Join(root, name)}, which is {kind}");
            }
        }

        _ancestors.Remove(folder.Identity);
    }

    /// <summary>The name of a folder gets a slash, which makes it sort like the keys below it.</summary>
    private IEnumerable<string> ReadNames(string prefix)
    {
        try
        {
            FileSystemEnumerable<string> names = new(
                Path.Join(root, prefix), static (ref entry) => string.Concat(entry.FileName, entry.IsDirectory ? "/" : ""), Everything);
            return isSorted ? names.Order(Comparer<string>.Create(Utf8Order.Compare)) : names;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            report.Fail(LocalFiles.Join(root, prefix), failure.Message);
            return [];
        }
    }

    private FileStatus? Find(string name)
    {
        // Other systems can create such names on a shared drive. Windows would open another file or a device instead.
        if (options.Files.Names.FindWindowsProblem(name) is { } problem)
        {
            report.Fail(LocalFiles.Join(root, name), $"{problem}; rename the file, or leave it out with --exclude");
            return null;
        }

        try
        {
            string path = Path.Join(root, name);
            if (options.FollowsFileLinks && options.Files.Find(path, followsLink: true) is { IsFile: true } file)
            {
                return file;
            }

            return options.Files.Find(path, options.FollowsLinks)
                ?? throw new IOException(name.Contains('\ufffd', StringComparison.Ordinal)
                    ? "the name is not valid UTF-8, which S3 requires; rename the file"
                    : "the file was removed in the meantime, or it is a broken link");
        }
        catch (IOException failure)
        {
            report.Fail(LocalFiles.Join(root, name), failure.Message);
            return null;
        }
    }
}
