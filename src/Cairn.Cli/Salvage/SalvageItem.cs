using System.Security.Cryptography;
using System.Text;

namespace Cairn.Cli.Salvage;

/// <summary>A salvaged version, as a target needs it.</summary>
/// <param name="Standing">The lowercase name of what the drives prove about it, such as "current".</param>
/// <param name="Bucket">The name of its bucket.</param>
/// <param name="Key">Its key.</param>
/// <param name="Id">Distinguishes it from the other versions of the key.</param>
public sealed record SalvageItem(string Standing, string Bucket, string Key, string Id)
{
    /// <summary>With its digest, a name of this length stays far below the 255 bytes of a file name.</summary>
    private const int MaxReadableLength = 100;

    public bool IsCurrent { get; init; }

    /// <summary>Whether the version certainly exists, as the current version or an older one.</summary>
    public bool Exists { get; init; }

    /// <summary>Whether other keys need this key as the name of a folder.</summary>
    public bool HasKeysBelow { get; init; }

    public bool IsEncrypted { get; init; }

    public long SizeBytes { get; init; }

    public DateTimeOffset Modified { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>A relative path that contains the key unchanged. It may be invalid, or collide with another.</summary>
    internal string PlainPath => $"{Standing}/{Bucket}/{Key}{(IsCurrent ? "" : "@" + Id)}";

    /// <summary>A relative path that is valid on every file system, and that no other version has.</summary>
    internal string SafePath
    {
        get
        {
            string digest =
                Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Bucket}/{Key}\0{Id}")), 0, 16);
            return $"renamed/{Standing}/{Simplify(Bucket)}/{digest}-{Simplify(Key)}";
        }
    }

    // The end of a key is kept, because it has the extension.
    private static string Simplify(string name) => string.Concat(name.TakeLast(MaxReadableLength)
        .Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' ? letter : '_')).TrimEnd('.');
}
