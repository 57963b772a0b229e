using System.Collections.Concurrent;
using System.Net;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>Finds out whether a server hides a property of objects, such as tags or locks.</summary>
/// <remarks>
/// A server leaves such a property out for a caller who may not read it, without an error. So the probe asks for it explicitly, for one
/// object of each folder.
/// </remarks>
/// <param name="reportDenial">Called once, with the first key for which the server denies the request.</param>
internal sealed class PermissionProbe(Action<string> reportDenial)
{
    private const int MaxFolders = 1000;

    private readonly ConcurrentDictionary<string, bool> _probed = new(StringComparer.Ordinal);
    private int _denials;

    /// <param name="key">An object that came without the property.</param>
    /// <param name="read">Asks the server for the property.</param>
    public async Task CheckAsync(string key, Func<Task> read)
    {
        string folder = key[..(key.LastIndexOf('/') + 1)];
        if (_denials > 0 || _probed.ContainsKey(folder) || _probed.Count >= MaxFolders)
        {
            return;
        }

        try
        {
            await read();
        }
        catch (S3Exception denied) when (denied.Status == HttpStatusCode.Forbidden)
        {
            if (Interlocked.Increment(ref _denials) == 1)
            {
                reportDenial(key);
            }
        }
        catch (S3Exception failure) when (!failure.IsTransient)
        {
            // The object does not have the property or is gone by now, or the server does not know the property at all.
        }

        _probed[folder] = true;
    }
}
