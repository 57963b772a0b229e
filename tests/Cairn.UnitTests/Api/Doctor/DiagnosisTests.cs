using Cairn.Admin.Doctor;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Api.Doctor;

public sealed class DiagnosisTests
{
    private static readonly DriveMount Good = new("/mnt/1/data", "/mnt/1", "8:16", "xfs", ["rw"]);

    private static readonly MachineReport Well = new()
    {
        Node = "a", Version = "1", OpenFiles = 100, OpenFileLimit = 65_536, ClockDeviationSeconds = 0.1,
        RoundTripsMs = new Dictionary<string, double?> { ["b"] = 1 }, Mounts = [Good, Good with { Device = "8:32" }],
        UnknownMounts = [], Advice = [],
    };

    [Fact]
    public void Slow_links_suspect_nodes_and_quarantined_drives_point_to_the_measurement_of_the_network()
    {
        DriveStatus healthy = new() { Id = "1", State = "online", Healing = "idle" };
        NodeStatus node = new() { Name = "b", State = "active", Drives = [healthy, healthy with { Id = "2", Aside = "lagging" }] };
        MachineReport machine = Well with
        {
            RoundTripsMs = new Dictionary<string, double?> { ["b"] = 80, ["c"] = null },
            Advice = [.. NetworkAdvice.FindQuarantined([node with { Name = "a" }, node, node with { Name = "c", IsSuspect = true }], "a")],
        };
        IReadOnlyList<Advice> found = Diagnosis.Compute([machine], [], [], []).Single(check => check.Name == "network").Findings;
        Assert.Equal(["a to b", "a to c", "b drive 2"], found.Select(advice => advice.Subject));
        Assert.All(found, advice => Assert.Contains("'cairn admin network'", advice.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Each_fault_of_a_machine_is_found_once_under_its_check()
    {
        MachineReport cutOff = Well with { RoundTripsMs = new Dictionary<string, double?> { ["b"] = null } };
        Assert.Equal("", Examine(Well));
        Assert.Equal("clocks clock warn", Examine(Well with { ClockDeviationSeconds = -5 }));
        Assert.Equal("clocks clock bad", Examine(Well with { ClockDeviationSeconds = 600 }));
        Assert.Equal("network linkSlow warn", Examine(Well with { RoundTripsMs = new Dictionary<string, double?> { ["b"] = 80 } }));
        Assert.Equal("network linkDown bad", Examine(cutOff));
        Assert.Equal("nodes nodeAway bad", Examine(cutOff, new MissingNode("b", IsOlder: false)));
        Advice older = new("nodeOlder", "b", "Upgrade it.", "bad");
        DoctorCheck[] checks = Diagnosis.Compute([Well], [], [new MissingNode("b", IsOlder: false)], [older]);
        Assert.Equal([older], checks.SelectMany(check => check.Findings));
        Assert.Equal("nodes versionsDiffer warn", Examine(Well with { Version = "2" }));
        Assert.Equal("mounts mountShared warn", Examine(Well with { Mounts = [Good, Good with { MountPoint = "/bound" }] }));
        Assert.Equal("mounts mountRoot warn", Examine(Well with { Mounts = [Good with { MountPoint = "/" }] }));
        Assert.Equal("mounts mountReadOnly bad", Examine(Well with { Mounts = [Good with { Flags = ["rw", "ro"] }] }));
        Assert.Equal("mounts mountUnsafe bad", Examine(Well with { Mounts = [Good with { Flags = ["nobarrier"] }] }));
        Assert.Equal("file systems fileSystem bad", Examine(Well with { Mounts = [Good with { FileSystem = "tmpfs" }] }));
        Assert.Equal("file systems mountUnknown warn", Examine(Well with { UnknownMounts = ["/mnt/3"] }));
        Assert.Equal("limits openFiles warn", Examine(Well with { OpenFiles = 60_000 }));
        Assert.Equal("certificates certificate bad", Examine(Well with { Advice = [new("certificate", "a", "It has ended.", "bad")] }));
    }

    [Theory]
    [InlineData(256, false, 0, "")]
    [InlineData(512, true, 0, "")]
    [InlineData(200, false, 0, "memory memorySmall bad")]
    [InlineData(400, true, 0, "memory memorySmall warn")]
    [InlineData(512, true, 3, "memory memoryRefusals warn")]
    public void Too_little_memory_and_refusals_for_memory_are_findings(long mebibytes, bool hasTables, long refused, string expected)
    {
        MemoryReport memory = MemoryExposition.Read(new(new(mebibytes << 20, MemorySource.Cgroup), hasTables, TimeProvider.System));
        memory = memory with { Shares = [memory.Shares[0] with { Refused = refused }, .. memory.Shares.Skip(1)] };
        Assert.Equal(expected, Examine(Well with { Memory = memory }));
    }

    [Fact]
    public void Settings_that_must_agree_are_compared_and_the_others_are_not()
    {
        NodeSettings a = Read("a", new() { ["MINIO_REGION"] = "eu", ["CAIRN_ADDRESS"] = ":1", ["CAIRN_AUDIT_FILE"] = "log" });
        NodeSettings b = Read(
            "b", new() { ["CAIRN_REGION"] = "eu", ["CAIRN_SCRUB_SECONDS"] = "0", ["MINIO_IDENTITY_OPENID_CLIENT_ID_TWO"] = "x" });
        Assert.Empty(SettingRules.Find([Read("a", []), Read("b", [])]));
        Assert.Equal(
            ["settingDiffers CAIRN_IDENTITY_OPENID_CLIENT_ID_TWO", "settingRisky b CAIRN_SCRUB_SECONDS", "auditGap b"],
            SettingRules.Find([a, b]).Select(found => $"{found.Code} {found.Subject}"));
        Assert.Equal("MINIO_REGION", a.Settings.Single(setting => setting.Name == "CAIRN_REGION").Source);
    }

    [Fact]
    public void Rules_name_only_settings_that_exist() => Assert.All(
        SettingRules.Shared.Concat(SettingRules.Risks.Select(risk => risk.Name)),
        name => Assert.Contains(ServerSettings.All, setting => setting.EnvironmentName.StartsWith(name, StringComparison.Ordinal)));

    [Fact]
    public void No_secret_setting_and_no_token_in_a_url_is_told()
    {
        Dictionary<string, string> variables = ServerSettings.All.Where(setting => !setting.IsPositional).ToDictionary(
            setting => setting.EnvironmentName, setting => setting.IsSecret ? "hidden" : "https://me:hidden@host:1/hidden?hidden#hidden");
        Assert.All(
            Read("a", variables).Settings.Skip(1).Select(SettingRules.Mask),
            setting => Assert.Equal(setting.IsSecret ? null : "https://host:1/...", setting.Value));
    }

    [Fact]
    public void The_file_system_of_a_folder_is_read_from_the_system()
    {
        Mount mount = Mount.Find("/proc/self/fd")!;
        Assert.Equal(("/proc", "proc"), (mount.Point, mount.FileSystem));
        Assert.Null(Mount.Find("/proc/no such folder"));
    }

    private static NodeSettings Read(string node, Dictionary<string, string> variables) =>
        new(node, ServerOptions.Read(["/data"], _ => null, variables.GetValueOrDefault, variables.Keys).Reports, []);

    private static string Examine(MachineReport machine, params MissingNode[] missing) => string.Join(
        ", ",
        Diagnosis.Compute([machine, Well with { Node = "c" }], [], missing, verdict: [])
            .SelectMany(check => check.Findings, (check, found) => $"{check.Name} {found.Code} {found.Urgency}"));
}
