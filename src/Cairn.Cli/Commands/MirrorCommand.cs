using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Mirror;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn mirror</c>: copies a bucket to any S3 server, once or as it changes.</summary>
internal sealed class MirrorCommand
{
    private readonly Argument<string> _source = new("SOURCE") { Description = "BUCKET or BUCKET/FOLDER at --endpoint." };
    private readonly Argument<string> _target = new("TARGET") { Description = "The URL of a bucket, with an optional prefix." };
    private readonly Option<bool> _watch = new("--watch") { Description = "Keep copying changes until the command is stopped." };
    private readonly Option<bool> _remove = new("--remove") { Description = "Delete objects from the target that are not in the source." };
    private readonly Option<bool> _allowEmpty = new(DeletionGuard.EmptySourceOption) { Description = DeletionGuard.EmptySourceHelp };
    private readonly Option<bool> _noVerify = new("--no-verify") { Description = "Do not check downloads against their checksums." };
    private readonly DropOption _drop = new();
    private readonly TargetOptions _far = new("The region of the target (default: --region).");

    public static Command Build()
    {
        MirrorCommand mirror = new();
        var command = new CommandWithExamples(
            "mirror",
            "Copies the current objects of a bucket to any S3 server, once or as they change.",
            [
                new("Copy missing and changed objects", "cairn mirror photos https://backup:9000/photos --endpoint http://node1:9000"),
                new("Keep a prefix in sync, including deletions", "cairn mirror photos/2026 https://backup:9000/recent --watch --remove"),
            ])
        {
            Notes = $"""
                The credentials for the target come from {TargetOptions.KeyVariable}, {TargetOptions.SecretVariable} and, if they are
                temporary, {TargetOptions.TokenVariable}. The target bucket must exist.
                Content, metadata, tags and encryption are copied; older versions and locks are not. --watch reads the change log of a
                Cairn source; other sources are compared every minute. The exit code is 4 if some objects could not be copied.
                After a Cairn source was restored or created again, --watch keeps and names the copies that are newer.
                """,
        };
        command.Add(mirror._source);
        command.Add(mirror._target);
        command.Add(mirror._watch);
        command.Add(mirror._remove);
        command.Add(mirror._allowEmpty);
        command.Add(mirror._noVerify);
        mirror._drop.AddTo(command);
        mirror._far.AddTo(command);
        AdminAction.SetInterruptible(command, "mirror", mirror.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, S3ClientOptions home, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(parsed.GetValue(_target), UriKind.Absolute, out Uri? url)
            || url is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
        {
            return await FailAsync(ExitCodes.Usage, "TARGET: expected a URL such as https://backup:9000/photos, without a password");
        }

        if (_far.Read(parsed, url, home.Region) is not { } far)
        {
            return await FailAsync(
                ExitCodes.Usage, $"set {TargetOptions.KeyVariable} and {TargetOptions.SecretVariable} to credentials for the target");
        }

        using S3Client sourceClient = new(home);
        using S3Client targetClient = new(far with { AcceptsAnyCertificate = home.AcceptsAnyCertificate });
        var source = S3Location.Parse(sourceClient, parsed.GetRequiredValue(_source));
        var target = S3Location.Parse(targetClient, Uri.UnescapeDataString(url.AbsolutePath));
        if (source.Bucket.Length == 0 || target.Bucket.Length == 0)
        {
            return await FailAsync(ExitCodes.Usage, "SOURCE and TARGET must each name a bucket");
        }

        string subject = "SOURCE: ";
        try
        {
            // A mistyped name or a wrong key ends the command here, because --watch would retry forever.
            await source.ListAsync(cancellationToken).AnyAsync(cancellationToken);
            subject = "TARGET: ";
            await target.ListAsync(cancellationToken).AnyAsync(cancellationToken);
            subject = "";
            if ((Contains(source, target) || Contains(target, source))
                && (home.Endpoint.Authority == url.Authority || await source.IsAlsoAtAsync(targetClient, cancellationToken)))
            {
                return await FailAsync(ExitCodes.Usage, "SOURCE and TARGET overlap in the same store; choose another bucket or prefix");
            }

            TransferOptions options = new() { VerifiesDownloads = !parsed.GetValue(_noVerify) };
            using BucketMirror mirror = new(source, target, _drop.ApplyTo(options, parsed), Console.Out)
            {
                Deletes = parsed.GetValue(_remove),
                Guard = new DeletionGuard(parsed.GetValue(_allowEmpty)),
            };
            if (await mirror.FindRefusalAsync(cancellationToken) is { } refusal)
            {
                return await FailAsync(ExitCodes.Failure, $"SOURCE: {refusal}");
            }

            if (!parsed.GetValue(_watch))
            {
                await mirror.CompareAsync(cancellationToken);
                return mirror.HasFailed ? ExitCodes.Findings : ExitCodes.Success;
            }

            mirror.HoldBackNewerCopies(DescribeChoices(source, url));
            using AdminClient log = new(home);
            string pair = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{source} {url.Authority}/{target}")))[..12];
            ChangeFeed feed = new(log, source.Bucket, $"mirror-{pair}/{source.Bucket}");
            await new MirrorWatch(mirror, feed, Console.Error).RunAsync(cancellationToken);
            return ExitCodes.Success;
        }
        catch (Exception failure)
            when (RemoteCall.IsServerFailure(failure) && !cancellationToken.IsCancellationRequested)
        {
            return await FailAsync(failure is S3Exception ? ExitCodes.Failure : ExitCodes.Unavailable, subject + failure.Message);
        }
    }

    private static string DescribeChoices(S3Location source, Uri target) =>
        $"To bring them back, run 'cairn sync {target.AbsoluteUri} s3://{source}' with the same --endpoint, first with "
        + "--dry-run. To overwrite or delete them, run this command once without --watch.";

    private static bool Contains(S3Location outer, S3Location inner) =>
        outer.Bucket == inner.Bucket && inner.Prefix.StartsWith(outer.Prefix, StringComparison.Ordinal);

    private static async Task<int> FailAsync(int exitCode, string message)
    {
        await Console.Error.WriteLineAsync($"cairn mirror: {SafeText.Of(message)}");
        return exitCode;
    }
}
