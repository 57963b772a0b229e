using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Which files in the folder of a closed drive may be replaced or deleted.</summary>
public sealed class DriveFolderTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("formatting index/CURRENT=1", true)]
    [InlineData("formatting index/CURRENT=1 shards/00/a=1", false)]
    [InlineData("formatting index/CURRENT=1 documents/a=1", false)]
    [InlineData("index/CURRENT=1", false)]
    [InlineData("photo=1", false)]
    public void Only_an_empty_or_half_formatted_folder_may_be_formatted(string entries, bool isEmpty)
    {
        using FolderTree tree = new(entries);
        Assert.Equal(isEmpty, DriveProber.IsEmpty(tree.Root));
    }

    [Theory]
    [InlineData("index/CURRENT=1 wal-location=1", true)]
    [InlineData("format.json={", true)]
    [InlineData("index/CURRENT=1", false)]
    public void A_drive_without_its_format_is_told_from_somebodys_folder(string entries, bool hasLostFormat)
    {
        using FolderTree tree = new(entries);
        DriveProbe probe = DriveProber.Probe(tree.Root);
        Assert.Equal((DriveFinding.Unusable, hasLostFormat), (probe.Finding, probe.HasLostFormat));
    }

    [Theory]
    [InlineData("", DriveFinding.Empty)]
    [InlineData(".minio.sys/format.json=1 bucket/a=1", DriveFinding.Empty)]
    [InlineData("photo=1", DriveFinding.Unusable)]
    [InlineData(".cairn/converted-drive/photo=1", DriveFinding.Unusable)]
    public void A_nested_drive_is_created_only_in_an_empty_folder_or_beside_another_store(string entries, DriveFinding expected)
    {
        using FolderTree tree = new(entries);
        DriveProbe probe = DriveProber.Probe(NestedDrive.PathIn(tree.Root));
        Assert.Equal((NestedDrive.PathIn(tree.Root), expected), (probe.Path, probe.Finding));
    }

    [Theory]
    [InlineData("index/a retained/new/half", "index/a")]
    [InlineData("retained/new/half retained/previous/a", "index/a")]
    [InlineData("index/b retained/index-1/z retained/previous/a", "index/b retained/index-1/z retained/index-2/a")]
    [InlineData("index/b retained/pack-1 retained/previous/a", "index/b retained/index-1/a retained/index-1/rescued-pack-1")]
    public void An_interrupted_repair_loses_no_index(string before, string after)
    {
        using FolderTree tree = new(before);
        IndexFolders folders = new(tree.Root);
        folders.Prepare();
        Assert.Equal(after, tree.List());
        Assert.True(Directory.Exists(folders.New));
    }

    [Fact]
    public void The_old_index_keeps_a_copy_of_an_external_log()
    {
        using FolderTree tree = new("index/a wal/log-0000000000000001=writes");
        new IndexFolders(tree.Root).KeepLog(tree["wal"]);
        Assert.Equal("index/a index/unused-log-0000000000000001=writes wal/log-0000000000000001=writes", tree.List());
    }

    [Fact]
    public void Discarding_an_index_leaves_the_shards()
    {
        using FolderTree tree = new("index/a retained/index-1/b retained/new/c retained/pack-1 shards/00/d");
        new IndexFolders(tree.Root).Discard();
        Assert.Equal("retained/pack-1 shards/00/d", tree.List());
    }

    [Fact]
    public void A_secret_is_never_created_over_another_one()
    {
        using FolderTree tree = new("");
        Assert.True(SecretFile.TryCreate(tree["new/secret"], "first"u8));
        Assert.False(SecretFile.TryCreate(tree["new/secret"], "second"u8));
        Assert.Equal("new/secret=first", tree.List("secret"));
    }

    [Fact]
    public void Only_a_folder_with_data_has_an_owner()
    {
        using FolderTree tree = new("empty/ used/format.json=1");
        Assert.Null(FolderOwnership.FindOwner(tree["missing"]));
        Assert.Null(FolderOwnership.FindOwner(tree["empty"]));
        Assert.Equal(PathStatus.Find(tree["used"])?.Owner, FolderOwnership.FindOwner(tree["used"])?.Id);
    }
}
