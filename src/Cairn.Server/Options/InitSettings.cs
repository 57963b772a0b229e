using Cairn.Provisioning;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Files;

namespace Cairn.Server.Options;

/// <summary>The settings that declare what a node creates when it starts.</summary>
internal static class InitSettings
{
    public static readonly Setting Buckets = new(
        "BUCKETS",
        "names",
        "Buckets to create at startup, each only once. NAME:download lets anonymous users read a new bucket, NAME:upload lets them "
            + "write and delete, and NAME:public allows both.",
        "NAME or NAME:ACCESS, separated by commas, semicolons or spaces")
    {
        Aliases = ["MINIO_DEFAULT_BUCKETS"],
    };

    public static readonly Setting File = new(
        "INIT",
        "file",
        "A YAML file with buckets, users, groups, policies, keys and seed folders to create at startup, each only once.",
        "a file in the format of 'cairn apply'");

    /// <returns>Null if nothing is declared, or if there are problems.</returns>
    public static Declaration? Read(ServerOptions options, List<string> problems)
    {
        if (options[File] is null && options[Buckets] is null)
        {
            return null;
        }

        try
        {
            return DeclarationFile.Load(options[File], options.FindVariable).WithBuckets(options[Buckets] ?? "", options.NameOf(Buckets));
        }
        catch (ProvisioningException failure)
        {
            problems.AddRange(failure.Problems);
            return null;
        }
    }
}
