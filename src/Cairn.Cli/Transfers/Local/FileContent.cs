using System.Buffers;
using System.Text.Unicode;
using Cairn.Provisioning.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local;

/// <summary>Reads a regular file, and fails at its end if it was modified in the meantime.</summary>
internal sealed class FileContent : ContentReader
{
    /// <summary>Text in a legacy encoding usually has its first invalid UTF-8 sequence within so many bytes.</summary>
    private const int SampleBytes = 4096;

    private readonly LocalFiles _files;
    private readonly SafeFileHandle _file;
    private readonly TreeEntry _opened;
    private long _position;

    public FileContent(string path, LocalFiles files)
    {
        _files = files;
        _file = files.OpenFile(path);
        _opened = files.Stat(_file).ToEntry(path);
        Size = _opened.Size;
    }

    public override ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int filled = 0;
        while (filled < buffer.Length && RandomAccess.Read(_file, buffer.Span[filled..], _position) is > 0 and var length)
        {
            filled += length;
            _position += length;
        }

        return _position > Size || (filled < buffer.Length && !_files.Stat(_file).Matches(_opened))
            ? throw new IOException("the file changed while it was read; run the command again")
            : new(filled);
    }

    public override ValueTask<Dictionary<string, string>> ReadHeadersAsync(
        string targetKey, CancellationToken cancellationToken)
    {
        string type = ContentTypes.Guess(_opened.Name);
        if (type.EndsWith(ContentTypes.Utf8Suffix, StringComparison.Ordinal) && !StartsWithUtf8())
        {
            type = type[..^ContentTypes.Utf8Suffix.Length];
        }

        return new(new Dictionary<string, string> { ["content-type"] = type });
    }

    public override void Dispose() => _file.Dispose();

    private bool StartsWithUtf8()
    {
        Span<byte> sample = stackalloc byte[SampleBytes];
        Span<char> text = stackalloc char[SampleBytes];
        int length = RandomAccess.Read(_file, sample, fileOffset: 0);
        OperationStatus status = Utf8.ToUtf16(
            sample[..length], text, out _, out _, replaceInvalidSequences: false, isFinalBlock: length == Size);
        return status != OperationStatus.InvalidData;
    }
}
