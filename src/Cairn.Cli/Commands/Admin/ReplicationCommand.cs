using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Provisioning.Files;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin replication</c>: the other S3 servers to which buckets are copied.</summary>
internal static class ReplicationCommand
{
    private const string Arn = "arn:minio:replication::5f1c0e2a9b7d4c36:copies";

    public static Command Build() => new("replication", "Manages the replication of buckets to other S3 servers.")
    {
        BuildAdd(),
        BuildRules(),
        BuildStatus(),
        BuildResync(),
        NamedCommand.Build(
            "replication remove",
            "Removes a target that no rule refers to. The objects on the target are kept.",
            Arn,
            "Removed",
            static (client, arn, token) => client.RemoveRemoteTargetAsync(arn, token),
            "ARN"),
    };

    private static CommandWithExamples BuildAdd()
    {
        Argument<string> bucket = NamedCommand.Name("BUCKET");
        Argument<string> address = new("ADDRESS") { Description = "The URL of the target bucket, such as https://s3.example.com/copies." };
        Option<string> key = new("--target-key") { HelpName = "key", Description = "The access key for the target.", Required = true };
        Option<string?> secret = SecretInput.Build("This is the secret key for the target.");
        secret.Required = true;
        Option<string?> region = NamedCommand.Text("--target-region", "region", "The region of the target (default: us-east-1).");
        Option<string?> bandwidth = NamedCommand.Text("--bandwidth", "size", "The bandwidth limit per second, such as 20MiB.");
        Option<bool> virtualHost = TargetOptions.BuildVirtualHost();
        var command = new CommandWithExamples(
            "add",
            "Adds a target to a bucket, or changes a target's credentials and bandwidth limit, and prints its ARN.",
            [new("With the secret key in a file", "cairn admin replication add photos https://s3.example.com/copies --target-key copier "
                + "--secret-file secret.txt")])
        {
            bucket, address, key, secret, region, virtualHost, bandwidth,
        };
        AdminAction.Set(command, "admin replication add", async (parsed, endpoint, cancellationToken) =>
        {
            long limit = 0;
            if (parsed.GetValue(bandwidth) is { } text && !ByteSize.TryParse(text, out limit))
            {
                Console.Error.WriteLine("cairn admin replication add: --bandwidth: expected a size such as 20MiB");
                return ExitCodes.Usage;
            }

            RemoteTargetRequest target = new()
            {
                Address = parsed.GetRequiredValue(address),
                AccessKey = parsed.GetRequiredValue(key),
                SecretKey = await SecretInput.ReadAsync(parsed.GetValue(secret), cancellationToken) ?? "",
                Region = parsed.GetValue(region),
                BytesPerSecond = limit,
                IsVirtualHost = parsed.GetValue(virtualHost),
            };
            using var client = new AdminClient(endpoint);
            Console.WriteLine((await client.SetRemoteTargetAsync(parsed.GetRequiredValue(bucket), target, cancellationToken)).Arn);
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildRules()
    {
        Argument<string> bucket = NamedCommand.Name("BUCKET");
        Argument<string> file = new("FILE") { Description = "A ReplicationConfiguration, as XML." };
        var command = new CommandWithExamples(
            "rules",
            "Replaces a bucket's replication rules. Unlike S3 clients, this command can set transformations.",
            [new("Through any node", "cairn admin replication rules photos rules.xml --endpoint http://node1:9000")])
        {
            bucket, file,
        };
        AdminAction.Set(command, "admin replication rules", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new S3Client(endpoint);
            byte[] rules = await TextInput.ReadAsync(parsed.GetRequiredValue(file), cancellationToken);
            try
            {
                await client.PutBucketSettingAsync(parsed.GetRequiredValue(bucket), "replication", rules, cancellationToken);
            }
            catch (S3Exception refusal)
            {
                Console.Error.WriteLine($"cairn admin replication rules: {SafeText.Of(refusal.Message)}");
                return ExitCodes.Failure;
            }

            Console.WriteLine($"Set the rules of {parsed.GetValue(bucket)}");
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildResync()
    {
        Argument<string> arn = NamedCommand.Name("ARN");
        Option<bool> overwrite = new("--overwrite")
        {
            Description = "Also replaces or deletes the copies that are newer than a restored state. They may be the only ones.",
        };
        var command = new CommandWithExamples(
            "resync",
            "Compares a bucket with a target, and sends the objects that match the replication rules and differ on the target.",
            [new("Through any node", $"cairn admin replication resync {Arn} --endpoint http://node1:9000")])
        {
            arn, overwrite,
        };
        ReportedAction.Set(command, "admin replication resync", async (parsed, client, cancellationToken) =>
        {
            string name = parsed.GetRequiredValue(arn);
            await (parsed.GetValue(overwrite)
                ? client.OverwriteRemoteTargetAsync(name, cancellationToken)
                : client.ResyncRemoteTargetAsync(name, cancellationToken));
            return $"Started a resync with {name}";
        });
        return command;
    }

    private static CommandWithExamples BuildStatus()
    {
        Option<bool> json = NamedCommand.Json();
        var command = new CommandWithExamples(
            "status",
            "Shows the replication targets, what was sent to each, and what is still pending and why.",
            [new("Through any node", "cairn admin replication status --endpoint http://node1:9000")])
        {
            json,
        };
        AdminAction.Set(command, "admin replication status", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            RemoteTargetReport[] targets = await client.ListRemoteTargetsAsync(cancellationToken);
            IdentityOutput.Write(targets, AdminJson.Default.RemoteTargetReportArray, parsed.GetValue(json), Write);
            return targets.Any(target => target.State == "failing") ? ExitCodes.Findings : ExitCodes.Success;
        });
        return command;
    }

    private static void Write(RemoteTargetReport[] targets, TextWriter output)
    {
        var table = new TextTable("BUCKET", "TARGET", "STATE", "VERSIONS", "SIZE", "WAITING SINCE", "ARN");
        foreach (RemoteTargetReport target in targets)
        {
            table.Add(
                target.Bucket,
                target.Address,
                target.State,
                target.SentVersions.ToString("N0", CultureInfo.InvariantCulture),
                ByteSize.Format(target.SentBytes),
                target.WaitingSince?.ToString("u", CultureInfo.InvariantCulture) ?? "-",
                target.Arn);
        }

        table.Write(output);
        foreach (RemoteTargetReport target in targets)
        {
            if (target.Error is { } error)
            {
                output.WriteLine($"{target.Address} is failing: {SafeText.Of(error)}");
            }

            foreach ((string key, string reason) in target.Refused)
            {
                output.WriteLine($"{target.Address} is missing {SafeText.Of(key)}: {SafeText.Of(reason)}");
            }

            foreach (string key in target.HeldKeys)
            {
                output.WriteLine($"{target.Address} has a newer copy of {SafeText.Of(key)}");
            }

            if (target.HeldKeys.Count > 0 || target.HasMoreHeldKeys)
            {
                output.WriteLine($"{(target.HasMoreHeldKeys ? "These and more" : "These")} keys are held back, "
                    + "because their copies may be the only ones of writes that this store has lost.");
                output.WriteLine($"  To keep a copy, bring it back: cairn cp {target.Address}/KEY s3://{target.Bucket}/KEY");
                output.WriteLine($"  To discard the rest: cairn admin replication resync {target.Arn} --overwrite");
            }
        }
    }
}
