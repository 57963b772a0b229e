using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc mb</c> and <c>mc version</c>.</summary>
internal static class McBuckets
{
    public static Task CreateAsync(McSession session) =>
        session.ForEachAsync(path => CreateBucketAsync(session, path), path => CreateFolderAsync(session, path));

    public static Task SetVersioningAsync(McSession session) => session.ForEachAsync(async path =>
    {
        string status = session.Verb == "enable" ? "Enabled" : "Suspended";
        await PutVersioningAsync(path.RequireBucket(), status, session.Token);
        PrintVersioning(session, status);
    });

    public static Task ShowVersioningAsync(McSession session) => session.ForEachAsync(async path =>
    {
        var document = XElement.Parse(await path.ReadSettingAsync("versioning", session.Token));
        PrintVersioning(session, document.Element(document.Name.Namespace + "Status")?.Value ?? "");
    });

    private static async Task CreateBucketAsync(McSession session, McPath path)
    {
        bool isNew = await TryCreateAsync(session, path.RequireBucket());
        if (path.Key.Length > 0)
        {
            await path.Client.PutObjectAsync(path.Bucket, path.AsFolder.Key, ReadOnlyMemory<byte>.Empty, session.Token);
        }
        else if (!isNew && !session.Arguments.Has("ignore-existing"))
        {
            throw new UsageException("The bucket already exists, and you already own it. Add --ignore-existing.");
        }

        if (session.Arguments.Has("with-versioning"))
        {
            await PutVersioningAsync(path, "Enabled", session.Token);
        }

        PrintCreated(session, path.Operand);
    }

    private static Task CreateFolderAsync(McSession session, string path)
    {
        if (session.Arguments.Has("with-versioning") || session.Arguments.Has("with-lock"))
        {
            throw new UsageException($"{path} is a local folder, which has no versions or locks. Write ALIAS/BUCKET.");
        }

        Directory.CreateDirectory(path);
        session.Report.Warn($"{path} is a local folder, which becomes a bucket only in a drive before its first start; "
            + "for a running server, write 'mc mb ALIAS/BUCKET'");
        PrintCreated(session, path);
        return Task.CompletedTask;
    }

    private static void PrintCreated(McSession session, string path) =>
        session.Report.Print($"Bucket created successfully `{path}`.", new() { ["bucket"] = path });

    private static void PrintVersioning(McSession session, string status)
    {
        string target = session.Operands[0];
        session.Report.Print(
            status.Length == 0 ? $"{target} is un-versioned" : $"{target} versioning is {status.ToLowerInvariant()}",
            new() { ["url"] = target, ["versioning"] = new JsonObject { ["status"] = status } });
    }

    private static Task PutVersioningAsync(McPath path, string status, CancellationToken cancellationToken)
    {
        byte[] document = Serialize("VersioningConfiguration", "Status", status);
        return path.Client.PutBucketSettingAsync(path.Bucket, "versioning", document, cancellationToken);
    }

    private static byte[] Serialize(string root, string name, string value) =>
        Encoding.UTF8.GetBytes(new XElement(root, new XElement(name, value)).ToString());

    private static async Task<bool> TryCreateAsync(McSession session, McPath path)
    {
        try
        {
            // In us-east-1, S3 reports success for the creation of a bucket that exists.
            if (await path.Client.HasBucketAsync(path.Bucket, session.Token))
            {
                return false;
            }
        }
        catch (S3Exception denied) when (denied.Status is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // The user may still be allowed to create the bucket. If not, that request reports the reason.
        }

        S3Request request = new(HttpMethod.Put, path.Bucket)
        {
            Body = session.Arguments.Find("region") is { } region and not "us-east-1"
                ? Serialize("CreateBucketConfiguration", "LocationConstraint", region)
                : [],
        };
        if (session.Arguments.Has("with-lock"))
        {
            request.Headers.Add(new("x-amz-bucket-object-lock-enabled", "true"));
        }

        try
        {
            using HttpResponseMessage response = await path.Client.SendRequestAsync(request, session.Token);
            return true;
        }
        catch (S3Exception exists) when (exists.Code == "BucketAlreadyOwnedByYou")
        {
            return false;
        }
    }
}
