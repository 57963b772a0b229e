using System.Buffers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Checks;

/// <summary>Decrypts and hashes the stored bytes of one piece, and judges them by the record of their version.</summary>
/// <remarks>
/// A part is compared with its own ETag and checksum. Those of a multipart object are derived from them and would add nothing.
/// </remarks>
internal sealed class PieceDigest : IDisposable
{
    private readonly ObjectEncryption? _encryption;
    private readonly ETag _etag;
    private readonly bool _isETagForeign;
    private readonly ObjectChecksum? _checksum;
    private readonly ChecksumHash? _hash;
    private readonly PieceOpening? _opening;
    private readonly Md5 _md5 = new();
    private readonly ArrayBufferWriter<byte> _decrypted = new();
    private bool _isUndecryptable;

    /// <param name="record">The version, with its parts.</param>
    /// <param name="index">The position of the piece in the record.</param>
    /// <param name="encryption">Already opened; null if the version is not encrypted.</param>
    public PieceDigest(VersionRecord record, int index, ObjectEncryption? encryption)
    {
        PartEntry? part = record.Parts.Count > 0 ? record.Parts[index] : null;
        (_etag, _checksum) = part is null ? (record.ETag, record.Checksum) : (part.ETag, part.Checksum);
        _isETagForeign = part is null && record.Fields.Origin is not null;
        _hash = _checksum is null ? null : ChecksumHash.TryStart(_checksum.Algorithm);
        _encryption = encryption;
        if (encryption is not null)
        {
            DataPiece piece = record.Pieces[index];
            PieceCipher cipher = encryption.Key.CipherOf(encryption.Sealed.Home?.Pieces[index] ?? piece.Id, part?.Number ?? 0);
            _opening = new PieceOpening(cipher, piece, 0, SealedSizes.ContentOf(piece.Size));
        }
    }

    /// <returns>The content that these bytes complete. It is valid until the next call.</returns>
    public ReadOnlySpan<byte> Append(ReadOnlySpan<byte> stored)
    {
        ReadOnlySpan<byte> content = _opening is null ? stored : Decrypt(_opening, stored);
        _md5.Append(content);
        _hash?.Append(content);
        return content;
    }

    /// <returns>Intact, WrongContent or ForeignETag.</returns>
    public ContentVerdict Judge()
    {
        if (_isUndecryptable || (_hash is not null && !_checksum!.Value.Span.SequenceEqual(_hash.Finish())))
        {
            return ContentVerdict.WrongContent;
        }

        Span<byte> md5 = stackalloc byte[ETag.Md5Size];
        _md5.WriteDigest(md5);
        if (_etag == (_encryption?.ETagOf(md5) ?? ETag.Of(md5, partCount: 0)))
        {
            return ContentVerdict.Intact;
        }

        // A store that encrypts gives ETags that are not MD5s, so a difference from its ETag proves nothing. Decryption
        // authenticates the content.
        if (_isETagForeign)
        {
            return _hash is null && _encryption is null ? ContentVerdict.ForeignETag : ContentVerdict.Intact;
        }

        return ContentVerdict.WrongContent;
    }

    public void Dispose()
    {
        _hash?.Dispose();
        _opening?.Dispose();
    }

    private ReadOnlySpan<byte> Decrypt(PieceOpening opening, ReadOnlySpan<byte> stored)
    {
        _decrypted.ResetWrittenCount();
        try
        {
            if (!_isUndecryptable)
            {
                opening.Append(_decrypted, stored);
            }
        }
        catch (DataUnavailableException)
        {
            _isUndecryptable = true;
        }

        return _decrypted.WrittenSpan;
    }
}
