using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Damages the files of the state folder, and the secrets that a container keeps on its drives.</summary>
public sealed class StateFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-state-").FullName;

    [Fact]
    public void Record_of_the_drives_survives_damage_and_is_rewritten()
    {
        RememberedDriveFile file = new(_folder);
        DeploymentId store = new(Guid.NewGuid());
        Dictionary<string, RememberedDrive> drives = new() { ["/drive"] = new(store, new DriveId(Guid.NewGuid()), "/mount") };
        file.Put(store, ["/drive"], drives);
        Random random = new(1);
        foreach (string path in (string[])[file.FilePath, file.FilePath + ".new"])
        {
            foreach (string kind in FileDamages.Kinds.Except(["delete"]))
            {
                FileDamages.Apply(path, kind, "{}"u8.ToArray(), random);
                Assert.Equal(drives["/drive"], file.Read().ByPath["/drive"]);
                file.Put(store, ["/drive"], drives);
                Assert.True(StateFile.ReadChecked(file.FilePath).IsIntact);
            }
        }
    }

    [Fact]
    public void Flipped_bit_of_a_secret_is_repaired_and_other_damage_is_reported()
    {
        string path = Path.Join(_folder, "secret");
        byte[] secret = "a generated secret\n"u8.ToArray();
        Random random = new(2);
        foreach (string kind in FileDamages.Kinds)
        {
            SecretFile.Put(path, secret);
            Assert.Equal(SecretState.Intact, SecretFile.Check(path));
            Assert.DoesNotContain("generated", File.ReadAllText(path + ".new"), StringComparison.Ordinal);
            FileDamages.Apply(path, kind, "an older secret\n"u8.ToArray(), random);
            Assert.Equal(kind == "flip" ? SecretState.Repaired : SecretState.Changed, SecretFile.Check(path));
            Assert.Equal(kind == "flip", File.Exists(path) && File.ReadAllBytes(path).SequenceEqual(secret));
        }
    }

    [Fact]
    public async Task Damaged_copy_of_a_secret_is_named_and_does_not_win_by_its_date()
    {
        string[] files = [Path.Join(_folder, "first"), Path.Join(_folder, "second")];
        SecretCopies copies = new(files, TimeProvider.System);
        Assert.True(await copies.TryPutAsync("password"));
        await File.WriteAllTextAsync(files[0], "pass", TestContext.Current.CancellationToken);
        File.SetLastWriteTimeUtc(files[0], DateTime.UtcNow.AddDays(1));

        List<string> damaged = [];
        Assert.Equal("password", (await copies.ReadAsync(damaged.Add))[0]);
        Assert.Equal(files[0], Assert.Single(damaged));
        Assert.True(await copies.TryDeleteAsync());
        Assert.Empty(Directory.GetFiles(_folder));
    }

    [Fact]
    public async Task Secret_that_an_older_release_has_deleted_is_named_once_and_leaves_no_checksum()
    {
        string file = Path.Join(_folder, "secret");
        SecretCopies copies = new([file], TimeProvider.System);
        Assert.True(await copies.TryPutAsync("password"));
        File.Delete(file);

        List<string> damaged = [];
        Assert.Empty(await copies.ReadAsync(damaged.Add));
        Assert.Empty(await copies.ReadAsync(damaged.Add));
        Assert.Equal(file, Assert.Single(damaged));
        Assert.Empty(Directory.GetFiles(_folder));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
