using System.Globalization;
using System.Net;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Os;
using Cairn.Hosting;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Server.Composition;
using Cairn.Server.Options;

namespace Cairn.Server.Lifecycle;

/// <summary>What a person wants to see when a node has started. On standard output; scripts wait for "Ready".</summary>
internal static class StartSummary
{
    public static void Write(
        Node node,
        ServerModel model,
        (RootCredential Credential, bool IsNew) root,
        QuorumStatus quorum,
        TimeSpan elapsed,
        TextWriter output)
    {
        output.WriteLine($"Cairn {ProgramVersion.Text}");
        output.WriteLine($"  S3 API        {Join(node.Addresses)}");
        output.WriteLine($"  Console       {(node.ConsoleAddresses.Count == 0 ? "none" : Join(node.ConsoleAddresses))}");
        if (node.WebsiteAddresses.Select(address => new Uri(address)).FirstOrDefault() is { } website)
        {
            string domain = model.S3.WebsiteDomains is [var first, ..] ? first : "localhost";
            output.WriteLine($"  Websites      {website.Scheme}://BUCKET.{domain}:{website.Port}");
        }

        if (node.Site?.GetStatus().Own.Member is { } site)
        {
            string moved = model.Site!.Listen.Port == SiteSettings.DefaultPort ? "; sites use port 9001, so the console uses another" : "";
            output.WriteLine($"  Site          {site.Name} at {string.Join(", ", site.Addresses)}{moved}");
        }

        node.Tables?.WriteSummary(output, root.IsNew, model.RootCredential is null ? model.CredentialsFile : null);
        WriteDrives(node, output);
        string? shared = SharedDevices.Describe([.. node.Drives.Bays.Where(bay => bay.Drive is not null).Select(bay => bay.Name)]);
        output.WriteLine($"  Erasure code  {Describe(node.Layout, shared)}");
        if (model.Topology.IsDistributed && shared is null)
        {
            // The node does not yet know the disks of the others.
            output.WriteLine("                Drives that share a disk fail together; \"cairn admin verdict\" reports them");
        }

        if (model.Backup.Target is { } backup)
        {
            output.WriteLine($"  Backup        {backup.Location}");
        }

        output.WriteLine($"  Memory        {node.Memory}");
        output.WriteLine($"  Access key    {root.Credential.User}");
        output.WriteLine(root.IsNew
            ? $"  Secret key    {root.Credential.Password}  (newly generated, shown once, saved in {model.CredentialsFile})"
            : $"  Secret key    {(model.RootCredential is null ? $"in {model.CredentialsFile}" : "as configured")}");
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Ready{Describe(quorum)} after {elapsed.TotalSeconds:F2} s"));
        output.Flush();
    }

    private static string Describe(QuorumStatus quorum)
    {
        string drives = $"{quorum.Drives - quorum.AbsentDrives} of {quorum.Drives} drives"
            + (quorum.FullDrives > 0 ? $", {quorum.FullDrives} full," : "");
        return quorum.CanWrite ? ""
            : quorum.CanRead ? $", read only: {drives}"
            : $", waiting for drives: {drives}";
    }

    /// <param name="layout">Whose parity tells how many drives may fail, where they fail one by one.</param>
    /// <param name="shared">Which drives do not; null: none.</param>
    private static string Describe(StoreLayout layout, string? shared)
    {
        // Until a change of the code is complete, objects may have either code.
        int parity = Math.Min(layout.StandardParity, layout.CodeChange?.OldStandard.ParityShards ?? int.MaxValue);
        string standard = Describe(layout.CodeChange?.OldStandard, layout.Standard);
        string reduced = Describe(layout.CodeChange?.OldReduced, layout.ReducedRedundancy);
        string loss = shared ?? parity switch
        {
            0 => "tolerates no drive failure",
            1 => "data survives the loss of 1 drive",
            _ => $"data survives the loss of any {parity} drives",
        };
        string exception = WeakPoint.Find(layout) switch
        {
            { Unit: FailureUnit.Node, Name: var node } => $"; WARNING: losing the node {node} loses data",
            { Unit: FailureUnit.Zone, Name: { Length: > 0 } zone } => $"; WARNING: losing the zone {zone} loses data",
            _ => "",
        };
        return $"{standard} ({loss}{exception}); REDUCED_REDUNDANCY {reduced}";
    }

    private static string Describe(ErasureCode? old, ErasureCode code) => old is { } former && former != code
        ? $"{former.DataShards}+{former.ParityShards}, changing to {code.DataShards}+{code.ParityShards}"
        : $"{code.DataShards}+{code.ParityShards}";

    private static void WriteDrives(Node node, TextWriter output)
    {
        IReadOnlyList<DriveBay> bays = node.Drives.Bays;
        int online = bays.Count(bay => bay.State == DriveState.Online);
        output.WriteLine($"  Drives        {online} of {bays.Count} online");
        foreach (DriveBay bay in bays)
        {
            string problem = bay.Problem is null ? "" : $"  {bay.Problem}";
            output.WriteLine($"    {bay.Name}  {bay.State.ToString().ToLowerInvariant()}{problem}");
        }
    }

    private static string Join(IEnumerable<string> addresses) => string.Join("  ", addresses.SelectMany(Reachable));

    // All interfaces are no address to type; this machine's name and the loopback address are.
    private static IEnumerable<string> Reachable(string address)
    {
        var uri = new Uri(address);
        bool isAny = IPAddress.TryParse(uri.Host.Trim('[', ']'), out IPAddress? host)
            && (host.Equals(IPAddress.Any) || host.Equals(IPAddress.IPv6Any));
        string[] names = isAny ? ["127.0.0.1", Environment.MachineName] : [uri.Host];
        return names.Select(name => string.Create(CultureInfo.InvariantCulture, $"{uri.Scheme}://{name}:{uri.Port}"));
    }
}
