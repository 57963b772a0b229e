using System.CommandLine;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn mb</c> and <c>cairn rb</c>.</summary>
internal static class BucketCommand
{
    public static Command BuildCreate()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "mb", "Creates a bucket.", [new("Create a bucket unless you already have it", "cairn mb s3://photos --ignore-existing")]));
        Argument<string> url = command.AddArgument<string>("URL", "The bucket, as s3://BUCKET.");
        Option<bool> ignoreExisting = command.AddFlag("--ignore-existing", "Succeed if you already own the bucket.", "-p");
        return command.WithChanges().Build(async session =>
        {
            string bucket = ParseBucket(session.Parsed.GetRequiredValue(url));
            try
            {
                if (!session.Options.IsDryRun)
                {
                    await session.Client.CreateBucketAsync(bucket, session.Token);
                }

                session.Report.Add("create-bucket", Operand.Scheme + bucket, size: null);
            }
            catch (S3Exception exists) when (exists.Code == "BucketAlreadyOwnedByYou" && session.Parsed.GetValue(ignoreExisting))
            {
                // The user has asked to accept a bucket that exists.
            }
        });
    }

    public static Command BuildDelete()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "rb", "Deletes an empty bucket.", [new("Delete a bucket together with its objects", "cairn rb s3://scratch --force")]));
        Argument<string> url = command.AddArgument<string>("URL", "The bucket, as s3://BUCKET.");
        Option<bool> force = command.AddFlag("--force", "Delete the current objects first. Older versions are never deleted.");
        return command.WithChanges().Build(async session =>
        {
            string bucket = ParseBucket(session.Parsed.GetRequiredValue(url));
            if (session.Parsed.GetValue(force))
            {
                await RemoveCommand.DeleteBelowAsync(session, new Operand(bucket, ""));
            }

            if (!session.Options.IsDryRun)
            {
                await session.Client.DeleteBucketAsync(bucket, session.Token);
            }

            session.Report.Add("delete-bucket", Operand.Scheme + bucket, size: null);
        });
    }

    private static string ParseBucket(string text) => Operand.ParseRemote(text) is { Path: "", Bucket: { } bucket }
        ? bucket
        : throw new UsageException($"{text}: expected a bucket without a key, such as s3://photos");
}
