using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn stat</c>.</summary>
internal static class StatCommand
{
    public static Command Build()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "stat",
            "Shows the size, date, ETag and metadata of an object.",
            [new("Describe an object", "cairn stat s3://photos/cat.jpg")]));
        Argument<string> url = command.AddArgument<string>("URL", "The object, as s3://BUCKET/KEY.");
        return command.WithJson().Build(async session =>
        {
            var operand = Operand.ParseObject(session.Parsed.GetRequiredValue(url));
            try
            {
                using S3Object found =
                    await session.Client.StatObjectAsync(operand.Bucket!, operand.Path, session.Token);
                Print(session, operand.Path, found);
            }
            catch (S3Exception missing) when (missing.Status == HttpStatusCode.NotFound)
            {
                session.Report.Fail(operand.ToString(), "there is no such object; check the name with cairn ls");
            }
        });
    }

    private static void Print(ObjectSession session, string key, S3Object found)
    {
        (long size, string eTag, DateTime? modifiedAt) =
            (found.Description.Length, found.Description.ETag.Trim('"'), found.Description.ModifiedAt?.UtcDateTime);
        JsonObject headers = new(found.GetHeaders().Where(header => DescribesObject(header.Key))
            .OrderBy(header => header.Key, StringComparer.Ordinal)
            .Select(header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value)));
        IEnumerable<string> lines = headers.Select(header => $"{header.Key}: {header.Value}");
        session.Print(
            [$"key: {key}", $"size: {size}", $"etag: {eTag}", $"modified: {modifiedAt:u}", .. lines],
            () => new() { ["key"] = key, ["size"] = size, ["etag"] = eTag, ["modifiedAt"] = modifiedAt, ["headers"] = headers });
    }

    private static bool DescribesObject(string header) => ContentHeaders.IsStored(header)
        || (header.StartsWith("x-amz-", StringComparison.Ordinal) && header is not ("x-amz-request-id" or "x-amz-id-2"));
}
