using System.Buffers;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Encryption;

/// <remarks>
/// Method: pieces of sizes around the borders of blocks are encrypted, and ranges of them decrypted from runs that are cut anywhere.
/// Then each way in which somebody could exchange, move or cut blocks is tried on them.
/// </remarks>
public sealed class PieceCipherTests
{
    private const int Content = SealedSizes.Content;

    private static readonly DataId Id = new(1, 2);

    private static readonly DataKey Key = new(Enumerable.Range(0, DataKey.Size).Select(value => (byte)value).ToArray());

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(Content - 1)]
    [InlineData(Content)]
    [InlineData(Content + 1)]
    [InlineData(3 * Content)]
    [InlineData((3 * Content) + 77)]
    public void Any_range_of_a_piece_comes_back(int size)
    {
        SimRandom random = new((ulong)size + 1);
        byte[] content = new byte[size];
        random.Fill(content);
        byte[] piece = Seal(content);
        Assert.Equal(size, SealedSizes.ContentOf(piece.Length));
        for (int round = 0; round < 60 && size > 0; round++)
        {
            int offset = round == 0 ? 0 : random.Next(size);
            int length = round == 0 ? size : 1 + random.Next(size - offset);
            Assert.Equal(content.AsSpan(offset, length).ToArray(), Open(piece, offset, length, random));
        }
    }

    [Fact]
    public void Blocks_have_the_bytes_of_their_golden_file()
    {
        byte[] piece = Seal(new byte[Content + 20]);
        GoldenFile.Check("Objects/Encryption/piece.v1", [.. piece.AsSpan(0, 32), .. piece.AsSpan(SealedSizes.Block - 16)]);
    }

    [Fact]
    public void What_was_exchanged_moved_or_cut_is_refused()
    {
        byte[] content = new byte[(3 * Content) + 5];
        new SimRandom(1).Fill(content);
        byte[] piece = Seal(content);
        const int Block = SealedSizes.Block;
        byte[] exchanged = [.. piece.AsSpan(Block, Block), .. piece.AsSpan(0, Block), .. piece.AsSpan(2 * Block)];
        byte[] changed = [.. piece];
        changed[(2 * Block) + 7] ^= 1;
        byte[] cut = piece[..(2 * Block)];
        byte[] cutAndEnded = [.. cut, .. piece.AsSpan(3 * Block)];
        Refuse(exchanged);
        Refuse(changed);
        Refuse(cutAndEnded);
        Assert.Throws<RecordFormatException>(() => Open(cut, 0, 1));
        Refuse(piece, Key.CipherOf(new DataId(1, 3), partNumber: 0));
        Refuse(piece, Key.CipherOf(Id, partNumber: 1));
    }

    // A cut between two blocks leaves only whole ones, which are never the last.
    [Fact]
    public void A_piece_of_whole_blocks_ends_with_an_empty_one()
    {
        byte[] piece = Seal(new byte[2 * Content]);
        Assert.Equal((2 * SealedSizes.Block) + SealedSizes.Tag, piece.Length);
        byte[] cut = [.. piece.AsSpan(0, SealedSizes.Block), .. piece.AsSpan(2 * SealedSizes.Block)];
        Refuse(cut);
        Assert.Equal(Content, Open(piece, 0, Content).Length);
    }

    private static void Refuse(byte[] piece, PieceCipher? cipher = null)
    {
        DataUnavailableException refusal = Assert.Throws<DataUnavailableException>(
            () => Open(piece, 0, (int)SealedSizes.ContentOf(piece.Length), cipher: cipher));
        Assert.Contains("is not what was written for this object", refusal.Message, StringComparison.Ordinal);
    }

    private static byte[] Seal(byte[] content)
    {
        byte[] piece = new byte[SealedSizes.OfContent(content.Length)];
        using PieceCipher cipher = Key.CipherOf(Id, partNumber: 0);
        int first = content.Length / 2 / Content * Content;
        cipher.Seal(content.AsSpan(0, first), piece, isEnd: false);
        cipher.Seal(content.AsSpan(first), piece.AsSpan(first / Content * SealedSizes.Block), isEnd: true);
        return piece;
    }

    private static byte[] Open(byte[] piece, int offset, int length, SimRandom? random = null, PieceCipher? cipher = null)
    {
        DataPiece described = new(Id, piece.Length, new ErasureCode(2, 2));
        using PieceOpening opening = new(cipher ?? Key.CipherOf(Id, partNumber: 0), described, offset, length);
        ArrayBufferWriter<byte> opened = new();
        PieceSpan span = PieceSpan.Find([described], isSealed: true, index: 0, offset, length) ?? new() { End = piece.Length };
        ReadOnlySpan<byte> blocks = piece.AsSpan((int)span.Offset..(int)span.End);
        while (!blocks.IsEmpty)
        {
            int run = random is null ? blocks.Length : Math.Min(blocks.Length, 1 + random.Next(100_000));
            opening.Append(opened, blocks[..run]);
            blocks = blocks[run..];
        }

        return opened.WrittenSpan.ToArray();
    }
}
