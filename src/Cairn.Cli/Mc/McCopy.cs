using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Local;

namespace Cairn.Cli.Mc;

/// <summary><c>mc cp</c>.</summary>
/// <remarks>
/// Purpose: the names of the copies follow other rules than in cairn cp. A recursive copy keeps everything after the
/// source's last slash, so "seed" copies the folder and "seed/" its contents. A target without a final slash is also a
/// folder if objects exist below it.
/// </remarks>
internal sealed class McCopy(McSession session, TransferOptions options)
{
    public static async Task RunAsync(McSession session)
    {
        string[] sources = session.Operands[..^1];
        string target = session.Operands[^1];
        if (session.Operands.Contains(""))
        {
            throw new UsageException("A path is empty. Check the variables in the command.");
        }

        // If an alias is missing, MinIO's client copies into a local folder of that name and reports success.
        if (!sources.All(session.IsRemote))
        {
            _ = session.GetServer(target);
        }
        else if (!session.IsRemote(target) && !session.IsLocal(Path.TrimEndingDirectorySeparator(target)))
        {
            throw new UsageException($"`{target.Split('/')[0]}` is neither an alias nor a folder. "
                + "Define the alias with 'mc alias set', or start a new local path with ./");
        }

        McCopy copy = new(session, new()
        {
            Headers = McHeaders.Read(session.Arguments),
            FollowsFileLinks = true,
        });
        await copy.RunAsync(sources, target);
    }

    private static string GetName(string path) => path[(path.LastIndexOf('/') + 1)..];

    private static string GetParent(string path) => path[..^GetName(path).Length];

    /// <summary>Drops the empty segments and the dots that scripts produce when they join paths.</summary>
    private static string Clean(string target)
    {
        string[] segments = target.Split('/');
        if (segments.Contains("..") || segments is [_, "" or ".", ..])
        {
            throw new UsageException($"{target} is not a valid target. Write ALIAS/BUCKET/KEY, without '..'.");
        }

        return string.Join('/', segments.Where(segment => segment is not ("" or ".")))
            + (segments[^1] is "" or "." ? "/" : "");
    }

    private async Task RunAsync(string[] sources, string target)
    {
        target = session.IsRemote(target) ? Clean(target) : target;
        bool isFolder = await IsFolderAsync(target);
        if (sources.Length > 1 && !isFolder)
        {
            throw new UsageException($"Several sources need a folder as their target. Add a slash to {target}.");
        }

        string folder = target.EndsWith('/') ? target : target + "/";
        foreach (string operand in sources)
        {
            string source = session.IsRemote(operand) ? operand : Path.GetFullPath(operand);
            if (session.Arguments.Has("recursive"))
            {
                await CopyAllAsync(source, folder);
            }
            else if (await IsFolderAsync(source))
            {
                throw new UsageException($"{operand} is a folder. Add --recursive to copy everything in it.");
            }
            else
            {
                await CopyOneAsync(source, isFolder ? folder + GetName(source) : target);
            }
        }

        if (session.Report.IsEmpty)
        {
            throw new UsageException($"There is nothing to copy in {string.Join(", ", sources)}. Check the path.");
        }
    }

    private async Task<bool> IsFolderAsync(string path) => session.IsRemote(path)
        ? await (await session.OpenAsync(path)).RequireBucket().SeemsFolderAsync(session.Token)
        : path.EndsWith('/') || Directory.Exists(path);

    private async Task<ITree> OpenAsync(string path, bool isTarget) => session.IsRemote(path)
        ? (await session.OpenAsync(path)).OpenTree(options, session.Report)
        : new FolderTree(path.Length == 0 ? "." : path, options, session.Report) { IsTarget = isTarget };

    private async Task CopyOneAsync(string source, string target)
    {
        using ITree from = await OpenAsync(GetParent(source), isTarget: false);
        using ITree to = await OpenAsync(GetParent(target), isTarget: true);
        try
        {
            TreeEntry entry = await from.StatAsync(GetName(source), session.Token);
            await new TreeCopy(from, to, options, session.Report).CopyAsync(entry, GetName(target), session.Token);
            to.Flush();
        }
        catch (FileNotFoundException missing)
        {
            throw new IOException($"`{source}`: {missing.Message}");
        }
    }

    private async Task CopyAllAsync(string source, string folder)
    {
        if (!await IsFolderAsync(source) && !session.IsRemote(source))
        {
            await CopyOneAsync(source, folder + GetName(source));
            return;
        }

        // A key is a plain prefix, so "logs" includes "logs2". A bucket or a local folder has no such neighbors.
        bool hasKey = session.IsRemote(source) && source.Count(letter => letter == '/') > 1;
        string root = hasKey || source.EndsWith('/') ? source : source + "/";
        if (folder.StartsWith(source.TrimEnd('/') + "/", StringComparison.Ordinal))
        {
            throw new UsageException($"{source} cannot be copied into itself. Choose a target outside it.");
        }

        using ITree from = await OpenAsync(root, isTarget: false);
        using ITree to = await OpenAsync(folder, isTarget: true);
        TreeCopy copy = new(from, to, options, session.Report);
        string prefix = root[GetParent(source).Length..];
        await new EntryWorkers(options.Concurrency, session.Report).RunAsync(
            from.ListAsync(isSorted: false, session.Token).Where(entry => IsSource(root + entry.Name)),
            entry => from.Describe(entry.Name),
            (entry, token) => copy.CopyAsync(entry, prefix + entry.Name, token),
            session.Token);
        to.Flush();

        // A copy from "logs" to "logs2/" would otherwise find its own results, and never end.
        bool IsSource(string path) =>
            !path.EndsWith('/') && !(folder.Length > root.Length && path.StartsWith(folder, StringComparison.Ordinal));
    }
}
