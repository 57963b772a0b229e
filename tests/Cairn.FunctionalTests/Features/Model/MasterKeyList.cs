using System.Security.Cryptography;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>The master key file that both stores read, and the operator's copy of every key.</summary>
internal sealed class MasterKeyList
{
    /// <summary>The key that SSE-KMS requests name. It is never the default.</summary>
    public const string Named = "named";

    private readonly List<string> _lines = [CreateLine(Named)];

    public MasterKeyList(string path)
    {
        Path = path;
        AddDefault();
    }

    public string Path { get; }

    public string Default => _lines[0].Split(':')[0];

    public void AddDefault()
    {
        _lines.Insert(0, CreateLine($"key-{_lines.Count}"));
        WriteAll();
    }

    public void WriteAll() => Write(_lines);

    /// <summary>Removes the former default keys from the file.</summary>
    public void Retire() => Write([_lines[0], _lines[^1]]);

    private static string CreateLine(string name) => $"{name}:{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}";

    private void Write(IEnumerable<string> lines)
    {
        File.WriteAllLines(Path + ".new", lines);
        File.Move(Path + ".new", Path, overwrite: true);
    }
}
