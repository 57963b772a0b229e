using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Provisioning.Schema;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Stores;

/// <summary>Writes the declaration that describes the caller's account. It has no secrets, because no API returns them.</summary>
internal static class StoreExport
{
    private const string Header = """
        # This file contains no secrets. To create a key in another store, add "secret: {env: NAME}" or
        # "secret: {file: PATH}" to it. A new replication target also needs its accessKey and secret.

        """;

    public static async Task<string> WriteAsync(StoreConnection store, CancellationToken cancellationToken)
    {
        JsonObject root = [];
        StoredIdentities identities = new(store.Admin);
        foreach (ItemKind kind in ItemKind.Sections.Where(kind => kind != ItemKind.Bucket))
        {
            root[kind.Section] = new JsonObject(
                from item in await identities.ListDeclarableAsync(kind, cancellationToken)
                select KeyValuePair.Create<string, JsonNode?>(item.Key, item.Value["document"]?.DeepClone() ?? WithoutNulls(item.Value)));
        }

        if (root[ItemKind.Role.Section] is JsonObject { Count: 0 })
        {
            // Older releases refuse a file with this section.
            root.Remove(ItemKind.Role.Section);
        }

        RemoteTargetReport[]? targets = await TryListTargetsAsync(store, cancellationToken);
        SortedSet<string> hidden = targets is null ? ["replicationTargets"] : [];
        string omitted = "";
        JsonNode buckets = root[ItemKind.Bucket.Section] = new JsonObject();
        foreach (S3Bucket bucket in await store.S3.ListBucketsAsync(cancellationToken))
        {
            if (await TryReadSettingsAsync(store, bucket.Name, hidden, cancellationToken) is not { } values)
            {
                omitted += $"# The bucket {bucket.Name} is omitted, because this user may not read its settings.\n";
                continue;
            }

            JsonNode[] own = [.. (targets ?? []).Where(target => target.Bucket == bucket.Name).Select(Describe)];
            values["replicationTargets"] = own.Length == 0 ? null : new JsonArray(own);
            buckets[bucket.Name] = WithoutNulls(values);
        }

        omitted += string.Concat(hidden.Select(field => $"# The field {field} is omitted, because this user may not read it.\n"));
        return Header + omitted + YamlWriter.Write(root);
    }

    private static async Task<JsonObject?> TryReadSettingsAsync(
        StoreConnection store, string bucket, SortedSet<string> hidden, CancellationToken cancellationToken)
    {
        JsonObject values = [];
        try
        {
            foreach (BucketSetting setting in BucketSettings.All)
            {
                if (!await store.IsVisibleAsync(bucket, setting, cancellationToken))
                {
                    hidden.Add(setting.Name);
                    continue;
                }

                values[setting.Name] = await store.ReadAsync(bucket, setting, cancellationToken);
            }
        }
        catch (S3Exception failure) when (failure.Code == "AccessDenied")
        {
            // The tables bucket is closed even to consoleAdmin.
            return null;
        }

        return values;
    }

    private static async Task<RemoteTargetReport[]?> TryListTargetsAsync(StoreConnection store, CancellationToken cancellationToken)
    {
        try
        {
            return await store.Admin.ListRemoteTargetsAsync(cancellationToken);
        }
        catch (AdminException failure) when (failure.Code == "AccessDenied")
        {
            // Tenants never have this permission.
            return null;
        }
    }

    private static JsonObject Describe(RemoteTargetReport target) =>
        WithoutNulls(new() { ["address"] = target.Address, ["bandwidth"] = SizeText.FromLimit(target.BytesPerSecond) });

    private static JsonObject WithoutNulls(JsonObject values) =>
        new(values.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Key, field.Value?.DeepClone())));
}
