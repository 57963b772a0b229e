using System.CommandLine;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn presign</c>.</summary>
internal static class PresignCommand
{
    /// <summary>Signature version 4 allows seven days.</summary>
    private const int MaxSeconds = 7 * 24 * 3600;

    public static Command Build()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "presign",
            "Prints a URL that downloads or uploads one object without credentials.",
            [
                new("Share an object for a day", "cairn presign s3://photos/cat.jpg --expires-in 86400"),
                new("Upload through a URL", "curl -T report.pdf \"$(cairn presign --put s3://inbox/report.pdf)\""),
            ]));
        Argument<string> url = command.AddArgument<string>("URL", "The object, as s3://BUCKET/KEY.");
        Option<int> seconds = command.AddNumber("--expires-in", "seconds", "How long the URL is valid.", 3600, (1, MaxSeconds));
        Option<bool> put = command.AddFlag("--put", "Allow an upload instead of a download.");
        return command.WithJson().Build(session =>
        {
            var operand = Operand.ParseObject(session.Parsed.GetRequiredValue(url));
            if (session.Home.IsAnonymous)
            {
                throw new UsageException("a presigned URL needs credentials; remove --no-sign-request");
            }

            var lifetime = TimeSpan.FromSeconds(session.Parsed.GetValue(seconds));
            HttpMethod method = session.Parsed.GetValue(put) ? HttpMethod.Put : HttpMethod.Get;
            string link = session.Client.Presign(method, operand.Bucket!, operand.Path, lifetime);
            session.Print(link, () => new() { ["url"] = link, ["method"] = method.Method, ["expiresAt"] = DateTime.UtcNow + lifetime });
            return Task.CompletedTask;
        });
    }
}
