using Cairn.Security.Keys;

namespace Cairn.StoreBackup.Format;

/// <summary>What a restore needs in addition to buckets, objects and documents.</summary>
/// <param name="Format">The format of the catalog's entries.</param>
/// <param name="LeastVersion">The protocol version that a release must know to understand the saved records.</param>
/// <param name="RootUser">The root access key.</param>
/// <param name="RootPassword">The root password, which decrypts the users' secret keys.</param>
/// <param name="MasterKeys">The lines of the master key file.</param>
/// <param name="Followers">The names of the store's own followers of the change log.</param>
public sealed record StoreManifest(
    int Format, byte LeastVersion, string RootUser, string RootPassword, string[] MasterKeys, string[] Followers)
{
    public const int CurrentFormat = 1;

    public string FormatKeyFile() => string.Concat(MasterKeys.Select(line => line + "\n"));

    public IReadOnlyList<MasterKey> ParseMasterKeys() => MasterKeys.Length == 0 ? [] : MasterKeyText.Parse(FormatKeyFile());

    /// <summary>Hides the secrets.</summary>
    public override string ToString() => nameof(StoreManifest);
}
