using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.Settings;
using Cairn.Migration.Import;
using Cairn.Migration.Sources;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Migration.Settings;

/// <summary>The settings that a source bucket uses, with MinIO's policy and quota translated for Cairn.</summary>
internal sealed class SourceSettings
{
    private readonly Dictionary<string, IReadOnlyList<string>> _notes = [];
    private string? _quotaProblem;

    public SourceSettings(SourceBucket bucket)
    {
        foreach ((string name, byte[] bytes) in bucket.Settings.Where(pair => SettingDocument.HasContent(pair.Value)))
        {
            BucketSettingKind? kind = Find(name);
            string text = Encoding.UTF8.GetString(bytes);
            string? document = kind?.Name switch
            {
                null => text,
                Quota => TranslateQuota(text),
                Policy when bucket.HasMinioPolicy => TranslatePolicy(bytes),
                _ => kind.FindDocument(text),
            };
            if (document is not null)
            {
                Documents[kind?.Name ?? name] = document;
            }
        }

        if (Documents.ContainsKey(ObjectLock))
        {
            Documents.TryAdd(Versioning, EnabledVersioning);
        }
    }

    public Dictionary<string, string> Documents { get; } = [];

    /// <summary>All settings in the table's order, and then those of the source that the table lacks.</summary>
    public IEnumerable<string> Names =>
        All.Select(kind => kind.Name).Union(Documents.Keys.Order(StringComparer.Ordinal));

    public IEnumerable<string> GetNotes(string name) => _notes.GetValueOrDefault(name) ?? [];

    /// <summary>Returns the reason why one of the source's settings can never be copied, or null.</summary>
    public string? FindProblem(string name) => Find(name) switch
    {
        { IsList: true } when SettingXml.TryParse(Documents[name]) is { } list =>
            $"Cairn does not support this setting (IDs: {string.Join(", ", list.Named("Id").Select(id => id.Value))}).",
        null or { Phase: SettingPhase.Unsupported } => "Cairn does not support this setting.",
        { Name: Acl } => "The ACL grants access to others than the owner, and a migration does not copy ACLs. "
            + "If they need this access, give the bucket an ACL or a policy in Cairn.",
        { Name: Quota } => _quotaProblem,
        _ => null,
    };

    private string TranslatePolicy(byte[] original)
    {
        (byte[] policy, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(original, isOfBucket: true);
        _notes[Policy] = notes;
        return Encoding.UTF8.GetString(policy);
    }

    private string TranslateQuota(string original)
    {
        try
        {
            JsonObject quota = JsonNode.Parse(original)?.AsObject() ?? [];
            string[] limits = ["rate", "requests"];
            string[] dropped = [.. limits.Where(limit => quota[limit]?.ToString() is not (null or "0"))];
            _notes[Quota] =
                [.. dropped.Select(limit => $"The limit {limit} was dropped, because a quota limits only size.")];
            Array.ForEach(limits, limit => quota.Remove(limit));
            long size = MinioQuota.Parse(Encoding.UTF8.GetBytes(quota.ToJsonString()));
            _quotaProblem = size > 0 ? null : "Cairn supports only quotas that limit a bucket's size.";
            return size.ToString(CultureInfo.InvariantCulture);
        }
        catch (Exception failure) when (failure is FormatException or JsonException or InvalidOperationException)
        {
            _quotaProblem = failure.Message;
            return original;
        }
    }
}
