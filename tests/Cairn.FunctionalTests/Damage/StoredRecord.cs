using System.Text;

namespace Cairn.FunctionalTests.Damage;

/// <summary>An object with its versions, a bucket, a user or a policy, and the bytes by which the test finds it in a file.</summary>
/// <remarks>
/// Purpose: each name ends in random digits. A table omits the prefix that a key shares with its predecessor, so only the end of
/// a name or of a data ID is certain to appear in each block that has one of its rows.
/// </remarks>
internal sealed class StoredRecord(string name, StoredRecord? owner = null)
{
    public const int RandomDigits = 12;

    private const int RandomBytesOfDataId = 8;

    private readonly List<byte[]> _signatures = [Encoding.ASCII.GetBytes(name[^RandomDigits..])];

    public string Name => name;

    /// <summary>The bucket of an object.</summary>
    public StoredRecord? Owner => owner;

    public void AddDataId(byte[] id) => _signatures.Add(id[^RandomBytesOfDataId..]);

    /// <summary>Users and policies share the compressed document "identities", so only the end of its key reveals them.</summary>
    public void AddIdentitiesDocument() => _signatures.Add("dentities"u8.ToArray());

    public bool IsIn(byte[] bytes) => _signatures.Exists(signature => bytes.AsSpan().IndexOf(signature) >= 0);
}
