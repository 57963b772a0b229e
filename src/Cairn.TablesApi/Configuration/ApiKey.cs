using System.Security.Cryptography;
using System.Text;
using Cairn.Http.Tables;

namespace Cairn.TablesApi.Configuration;

/// <summary>A key that the operator named, or the derived one. Only its hash is kept. A pair is the key "key:secret".</summary>
public sealed class ApiKey(string text, TableRight right)
{
    /// <summary>As secret as the key, which may be short enough to be guessed from it.</summary>
    public string Name { get; } = NameOf(text);

    public TableRight Right => right;

    /// <summary>Keys are looked up by their hash, so that the time of a comparison says nothing about them.</summary>
    public static string NameOf(string text) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
