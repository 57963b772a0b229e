using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.S3;
using Cairn.Provisioning.Schema;

namespace Cairn.Cli.Mc;

/// <summary><c>mc anonymous</c> and its older name, <c>mc policy</c>.</summary>
internal static class McAnonymous
{
    private const string Setting = "policy";

    public static async Task SetAsync(McSession session)
    {
        string level = session.Arguments.Words[^2];
        if (!AnonymousAccess.Levels.Contains(level))
        {
            throw new UsageException($"The level must be one of {string.Join(", ", AnonymousAccess.Levels)}. "
                + "For a policy in a file, use 'mc anonymous set-json'.");
        }

        (McPath path, string? policy) = await ReadAsync(session);
        policy = new AnonymousPolicy(path.Bucket, policy).SetLevel(path.Key, level);
        await WriteAsync(path, Encoding.UTF8.GetBytes(policy ?? ""), session.Token);

        // A shorter prefix or a custom statement may still grant more than was asked for.
        Print(session, "is set to", new AnonymousPolicy(path.Bucket, policy).GetLevel(path.Key));
        if (level is "none" or "private" && policy is not null)
        {
            session.Report.Warn("the bucket's policy has other statements, which may still allow anonymous access; "
                + $"see 'mc anonymous get-json {path.Alias}/{path.Bucket}'");
        }
    }

    public static async Task SetDocumentAsync(McSession session)
    {
        byte[] document = await McPolicies.ReadAsync(session, session.Operands[0], isOfBucket: true);
        McPath path = await session.OpenAsync(session.Operands[1]);
        await WriteAsync(path.RequireBucket(), document, session.Token);
        Print(session, "is set from", session.Operands[0]);
    }

    public static async Task GetAsync(McSession session)
    {
        (McPath path, string? policy) = await ReadAsync(session);
        string level = new AnonymousPolicy(path.Bucket, policy).GetLevel(path.Key);
        if (session.Verb == "get")
        {
            Print(session, "is", level);
            return;
        }

        JsonNode document = JsonNode.Parse(policy ?? "{}")!;
        session.Report.PrintDocument(document, new() { ["permission"] = level, ["anonymous"] = document });
    }

    public static async Task ListAsync(McSession session)
    {
        (McPath path, string? text) = await ReadAsync(session);
        AnonymousPolicy policy = new(path.Bucket, text);
        foreach (string prefix in policy.Prefixes.Where(one => one.StartsWith(path.Key, StringComparison.Ordinal)))
        {
            string resource = $"{path.Bucket}/{prefix}*";
            string access = policy.GetLevel(prefix) switch
            {
                "public" => "readwrite",
                "download" => "readonly",
                "upload" => "writeonly",
                var other => other,
            };
            session.Report.Print($"{resource} => {access}", new() { ["resource"] = resource, ["allow"] = access });
        }
    }

    private static async Task<(McPath Path, string? Policy)> ReadAsync(McSession session)
    {
        McPath path = await session.OpenAsync(session.Operands[^1]);
        try
        {
            return (path, await path.ReadSettingAsync(Setting, session.Token));
        }
        catch (S3Exception missing) when (missing.Code == "NoSuchBucketPolicy")
        {
            return (path, null);
        }
    }

    private static Task WriteAsync(McPath path, byte[] policy, CancellationToken cancellationToken) =>
        policy.Length == 0
            ? path.Client.DeleteBucketSettingAsync(path.Bucket, Setting, cancellationToken)
            : path.Client.PutBucketSettingAsync(path.Bucket, Setting, policy, cancellationToken);

    private static void Print(McSession session, string verb, string level) => session.Report.Print(
        $"Access permission for `{session.Operands[^1]}` {verb} `{level}`",
        new() { ["operation"] = session.Verb, ["bucket"] = session.Operands[^1], ["permission"] = level });
}
