using Cairn.Cli.Credentials;
using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Server.Options;
using Cairn.Server.Persistence;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class CredentialsFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-credentials-");

    private string FilePath => Path.Combine(_folder.FullName, "new", ".cairn-credentials");

    [Fact]
    public void The_first_start_generates_a_credential_and_the_next_one_reads_it()
    {
        (RootCredential first, bool isNew) = CredentialsFile.ReadOrGenerate(FilePath);
        Assert.True(isNew);
        Assert.True(RootCredential.IsValidUser(first.User));
        Assert.True(RootCredential.IsValidPassword(first.Password));
        CredentialsFile.NoteShown(FilePath);
        Assert.Equal((first, false), CredentialsFile.ReadOrGenerate(FilePath));
        Assert.NotEqual(first, CredentialsFile.ReadOrGenerate(FilePath + "2").Credential);
    }

    // A start that fails later shows nothing.
    [Fact]
    public void A_new_credential_stays_new_until_it_was_shown()
    {
        (RootCredential first, _) = CredentialsFile.ReadOrGenerate(FilePath);
        Assert.Equal((first, true), CredentialsFile.ReadOrGenerate(FilePath));
        CredentialsFile.NoteShown(FilePath);
        Assert.Equal((first, false), CredentialsFile.ReadOrGenerate(FilePath));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
    }

    [Fact]
    public void A_flipped_bit_is_repaired_in_a_generated_password_but_not_in_a_chosen_one()
    {
        RootCredential generated = ReadRoot();
        byte[] bytes = File.ReadAllBytes(FilePath);
        bytes[^2] ^= 1;
        File.WriteAllBytes(FilePath, bytes);
        Assert.Equal(generated, ReadRoot());

        foreach (string password in (string[])["password2", "password3"])
        {
            File.WriteAllText(FilePath, CredentialsFile.Format(generated with { Password = password }));
            Assert.Equal(password, ReadRoot().Password);
        }
    }

    [Theory]
    [InlineData("AKIAIOSFODNN7EXAMPLE", false, false)]
    [InlineData("ABCDEFGHJKLMNPQRSTUV", true, false)]
    [InlineData("ABCDEFGHJKLMNPQRSTUV", false, true)]
    public void An_edit_of_one_bit_is_kept_if_the_node_has_not_written_the_file(string user, bool isGiven, bool hasChecksum)
    {
        StateFile.Put(FilePath, [], StateFile.OwnerOnly);
        foreach (char last in "232")
        {
            RootCredential chosen = new(user, new string('x', 39) + last);
            File.WriteAllText(FilePath, CredentialsFile.Format(chosen));
            Assert.Equal(chosen, ReadRoot(isGiven));
            Assert.Equal(chosen, ReadRoot(isGiven));
            Assert.Equal(hasChecksum, File.Exists(FilePath + ".new"));
        }
    }

    [Fact]
    public void Master_keys_of_an_older_release_get_a_checksum_that_reveals_a_change()
    {
        StateFile.Put(FilePath, "key2"u8);
        SecretCheck.CheckMasterKeys(FilePath, isGiven: false, NullLogger.Instance);
        Assert.Equal(SecretState.Intact, SecretFile.Check(FilePath));
        File.WriteAllText(FilePath + ".new", "damaged");
        SecretCheck.CheckMasterKeys(FilePath, isGiven: false, NullLogger.Instance);
        File.WriteAllText(FilePath, "key3");
        Assert.Equal(SecretState.Changed, SecretFile.Check(FilePath));
    }

    [Fact]
    public void Only_the_owner_can_read_the_file()
    {
        CredentialsFile.ReadOrGenerate(FilePath);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
    }

    [Theory]
    [InlineData(UnixFileMode.GroupRead)]
    [InlineData(UnixFileMode.OtherRead)]
    [InlineData(UnixFileMode.OtherWrite)]
    public void A_file_that_others_can_reach_is_refused(UnixFileMode extra)
    {
        CredentialsFile.ReadOrGenerate(FilePath);
        File.SetUnixFileMode(FilePath, File.GetUnixFileMode(FilePath) | extra);
        Assert.Throws<InvalidDataException>(() => CredentialsFile.ReadOrGenerate(FilePath));
    }

    [Fact]
    public void A_file_system_that_shows_one_mode_for_all_files_is_accepted_with_a_warning()
    {
        const UnixFileMode Open = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead;
        CredentialsFile.ReadOrGenerate(FilePath);
        Assert.Null(CredentialsFile.FindWarning(FilePath));
        File.SetUnixFileMode(FilePath, Open);

        Assert.True(PrivateFile.IsAsPrivateAsPossible(FilePath, _ => Open));
        Assert.False(PrivateFile.IsAsPrivateAsPossible(FilePath));

        Assert.Contains("--credentials-file", CredentialsFile.FindWarning(FilePath), StringComparison.Ordinal);
        Assert.Equal([FilePath, FilePath + ".new"], Directory.GetFiles(Path.GetDirectoryName(FilePath)!).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("CAIRN_ROOT_USER=someone\n")]
    [InlineData("CAIRN_ROOT_USER=someone\nCAIRN_ROOT_PASSWORD=short\n")]
    public void A_file_without_a_credential_is_never_overwritten(string content)
    {
        CredentialsFile.ReadOrGenerate(FilePath);
        File.WriteAllText(FilePath, content);
        Assert.Throws<InvalidDataException>(() => CredentialsFile.ReadOrGenerate(FilePath));
        Assert.Equal(content, File.ReadAllText(FilePath));
    }

    [Fact]
    public void A_credential_does_not_print_its_secret()
    {
        var credential = RootCredential.Generate();
        Assert.DoesNotContain(credential.Password, credential.ToString(), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private RootCredential ReadRoot(bool isGiven = false) => SecretCheck.ReadRoot(FilePath, isGiven, NullLogger.Instance).Credential;
}
