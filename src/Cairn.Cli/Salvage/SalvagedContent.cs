using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Salvage;

/// <summary>Presents the blocks of a salvaged version to the code that writes files and objects.</summary>
internal sealed class SalvagedContent : ContentReader
{
    private readonly SalvageItem _item;
    private readonly IAsyncEnumerator<ReadOnlyMemory<byte>> _blocks;
    private ReadOnlyMemory<byte> _rest;

    /// <param name="item">The version.</param>
    /// <param name="blocks">Its content. The caller disposes the enumerator.</param>
    public SalvagedContent(SalvageItem item, IAsyncEnumerator<ReadOnlyMemory<byte>> blocks)
    {
        _item = item;
        _blocks = blocks;
        Size = item.SizeBytes;
        ModifiedAt = item.Modified;
    }

    public override async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int filled = 0;
        while (filled < buffer.Length)
        {
            if (_rest.IsEmpty)
            {
                if (!await _blocks.MoveNextAsync())
                {
                    break;
                }

                _rest = _blocks.Current;
            }

            int length = Math.Min(_rest.Length, buffer.Length - filled);
            _rest[..length].CopyTo(buffer[filled..]);
            _rest = _rest[length..];
            filled += length;
        }

        return filled;
    }

    public override ValueTask<Dictionary<string, string>> ReadHeadersAsync(
        string targetKey, CancellationToken cancellationToken)
    {
        Dictionary<string, string> headers = _item.Metadata.Where(header => ContentHeaders.IsStored(header.Key))
            .DistinctBy(header => header.Key).ToDictionary();
        if (_item.Tags.Count > 0)
        {
            headers["x-amz-tagging"] = TagReader.Format(_item.Tags);
        }

        if (_item.IsEncrypted)
        {
            headers["x-amz-server-side-encryption"] = "AES256";
        }

        return new(headers);
    }

    public override void Dispose()
    {
    }
}
