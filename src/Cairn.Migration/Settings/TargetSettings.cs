using Cairn.Client.Settings;

namespace Cairn.Migration.Settings;

/// <summary>The settings of the target's bucket. A preview keeps its writes in memory, and reads them back.</summary>
internal sealed class TargetSettings(BucketSettingClient client, Func<bool> isPreview)
{
    private readonly Dictionary<string, string?> _previewed = [];

    /// <summary>Whether the bucket exists only in a preview.</summary>
    public bool IsPreviewedBucket { get; set; }

    public bool IsPreview => isPreview();

    public async Task<string?> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (_previewed.TryGetValue(name, out string? document) || IsPreviewedBucket)
        {
            return document;
        }

        return await client.FindAsync(name, cancellationToken);
    }

    public Task PutAsync(string name, string? document, CancellationToken cancellationToken)
    {
        if (!IsPreview)
        {
            return client.PutAsync(name, document, cancellationToken);
        }

        _previewed[name] = document;
        return Task.CompletedTask;
    }
}
