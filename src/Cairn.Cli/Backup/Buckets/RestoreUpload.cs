using System.Runtime.CompilerServices;
using Cairn.Client.S3;

namespace Cairn.Cli.Backup.Buckets;

/// <summary>Uploads the blocks of a saved version, in the parts that give it its original checksum.</summary>
internal sealed class RestoreUpload(Transfer transfer, string key, long size, IAsyncEnumerable<byte[]> blocks)
{
    private const int PartBytes = ParallelTransfer.PartBytes;

    /// <summary>S3 refuses smaller parts, except for the last one.</summary>
    private const int MinPartBytes = 5 << 20;

    /// <summary>
    /// Each worker holds one part in memory. This covers the part sizes that the common clients choose.
    /// </summary>
    private const int MaxOriginalPartBytes = 64 << 20;

    public async Task RunAsync(Dictionary<string, string> headers, CancellationToken cancellationToken)
    {
        headers = new(headers);
        headers.Remove(SavedChecksum.Entry, out string? text);
        int partBytes = Transfer.ComputePartBytes(size, PartBytes);
        List<long> equalParts = [];
        for (long offset = 0; offset < size; offset += partBytes)
        {
            equalParts.Add(Math.Min(partBytes, size - offset));
        }

        if (SavedChecksum.TryParse(text) is not { } checksum)
        {
            await SendAsync(headers, equalParts, cancellationToken);
            return;
        }

        // A full-object CRC does not depend on the parts. Any other full-object checksum needs a single PUT.
        string name = checksum.Kind.Name;
        bool isComposite = checksum.PartSizes.Count > 0;
        bool needsOriginal = isComposite || !checksum.Kind.Multipart.FullObject;
        IReadOnlyList<long> original = isComposite ? checksum.PartSizes : [size];
        headers[Transfer.PreferredChecksumHeader] =
            $"{name} {(isComposite ? S3Checksum.Composite : S3Checksum.FullObject)}";
        if (!needsOriginal)
        {
            await SendAsync(headers, equalParts, cancellationToken);
        }
        else if (!await TrySendOriginalAsync(headers, original, cancellationToken))
        {
            headers[Transfer.PreferredChecksumHeader] = name;
            await SendAsync(headers, equalParts, cancellationToken);
            transfer.Warn?.Invoke($"{key} was restored in other parts, so its {name} checksum has another value.");
        }
    }

    private async Task<bool> TrySendOriginalAsync(
        Dictionary<string, string> headers, IReadOnlyList<long> parts, CancellationToken cancellationToken)
    {
        if (parts.Max() > MaxOriginalPartBytes || parts.SkipLast(1).Any(part => part < MinPartBytes))
        {
            return false;
        }

        try
        {
            await SendAsync(headers, parts, cancellationToken);
            return true;
        }
        catch (S3Exception refusal) when (refusal.Code == "InvalidPart")
        {
            // R2 refuses parts of different sizes.
            return false;
        }
    }

    private Task SendAsync(
        Dictionary<string, string> headers, IReadOnlyList<long> parts, CancellationToken cancellationToken) =>
        transfer.SendAsync(key, headers, size, ReadPartsAsync(parts, cancellationToken), cancellationToken);

    /// <summary>Reads all parts into the same buffer, and then reads the blocks to their end.</summary>
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPartsAsync(
        IReadOnlyList<long> parts, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = GC.AllocateUninitializedArray<byte>((int)parts.DefaultIfEmpty().Max());
        await using IAsyncEnumerator<byte[]> source = blocks.GetAsyncEnumerator(cancellationToken);
        ReadOnlyMemory<byte> rest = default;
        foreach (long partBytes in parts)
        {
            int filled = 0;
            while (filled < partBytes && await HasMoreAsync())
            {
                int length = (int)Math.Min(rest.Length, partBytes - filled);
                rest[..length].CopyTo(buffer.AsMemory(filled));
                rest = rest[length..];
                filled += length;
            }

            yield return buffer.AsMemory(0, filled);
        }

        if (await HasMoreAsync())
        {
            throw new InvalidDataException($"the backup holds more than the {size} bytes of the version");
        }

        async ValueTask<bool> HasMoreAsync()
        {
            while (rest.IsEmpty && await source.MoveNextAsync())
            {
                rest = source.Current;
            }

            return !rest.IsEmpty;
        }
    }
}
