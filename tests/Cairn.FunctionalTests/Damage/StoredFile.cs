namespace Cairn.FunctionalTests.Damage;

/// <summary>A file as a node left it. Its path is relative to the store's folder.</summary>
internal sealed record StoredFile(string Path, byte[] Content, UnixFileMode Mode)
{
    private FileKind? _kind;

    public FileKind Kind => _kind ??= FileKind.Of(Path, Content);

    public string Name => System.IO.Path.GetFileName(Path);

    /// <summary>The name of its drive, or that of the state folder.</summary>
    public string Place => Path.Split('/', 2)[0];

    /// <summary>Its length, without the zeros ahead of a log.</summary>
    public int UsedBytes => Kind.Role == FileRole.Log ? Content.AsSpan().TrimEnd((byte)0).Length : Content.Length;
}
