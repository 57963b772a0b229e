using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc stat</c>, with which scripts mostly test whether a bucket or an object exists.</summary>
internal static class McStat
{
    public static Task RunAsync(McSession session) => session.ForEachAsync(async path =>
    {
        if (path is { Bucket.Length: > 0, Key: "", Operand: not [.., '/'] })
        {
            if (!await path.Client.HasBucketAsync(path.Bucket, session.Token))
            {
                throw new FileNotFoundException($"Bucket `{path.Bucket}` does not exist. Create it with 'mc mb'.");
            }

            PrintFolder(session, path.Bucket);
        }
        else if (await path.IsObjectAsync(session.Token))
        {
            await PrintObjectAsync(session, path);
        }
        else
        {
            await PrintMatchesAsync(session, path);
        }
    });

    private static async Task PrintMatchesAsync(McSession session, McPath prefix)
    {
        bool exists = prefix.Bucket.Length == 0;
        await foreach (S3ListedObject entry in McList.ListAsync(prefix, isRecursive: false, session.Token))
        {
            exists = true;
            if (entry.Key.EndsWith('/'))
            {
                PrintFolder(session, entry.Key);
                continue;
            }

            await PrintObjectAsync(session, prefix with { Key = prefix.Parent.Key + entry.Key });
        }

        if (!exists)
        {
            throw McPath.MissingObject();
        }
    }

    private static void PrintFolder(McSession session, string name) => session.Report.Print(
        [$"Name      : {name}", "Type      : folder ", ""], new() { ["name"] = name, ["type"] = "folder" });

    private static async Task PrintObjectAsync(McSession session, McPath path)
    {
        using S3Object found = await path.Client.StatObjectAsync(path.Bucket, path.Key, session.Token);
        DateTimeOffset modifiedAt = found.Description.ModifiedAt.GetValueOrDefault();
        string eTag = found.Description.ETag.Trim('"');
        JsonObject metadata = [];
        foreach ((string name, string value) in found.GetHeaders().Where(header => ContentHeaders.IsStored(header.Key)))
        {
            metadata[CultureInfo.InvariantCulture.TextInfo.ToTitleCase(name)] = value;
        }

        int width = metadata.Select(header => header.Key.Length).DefaultIfEmpty().Max();
        string[] lines =
        [
            $"Name      : {path.Name}",
            $"Date      : {McReport.FormatTime(modifiedAt)} ",
            $"Size      : {McReport.FormatSize(found.Description.Length),-6} ",
            $"ETag      : {eTag} ",
            "Type      : file ",
            "Metadata  :",
            .. metadata.Select(header => $"  {header.Key.PadRight(width)}: {header.Value} "),
            "",
        ];
        session.Report.Print(lines, new()
        {
            ["name"] = path.Name,
            ["lastModified"] = modifiedAt.UtcDateTime,
            ["size"] = found.Description.Length,
            ["etag"] = eTag,
            ["type"] = "file",
            ["metadata"] = metadata,
        });
    }
}
