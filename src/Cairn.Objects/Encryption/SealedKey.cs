using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Encryption;

/// <summary>What the record of a version or an upload says of its encryption.</summary>
/// <param name="Kind">Whose key encrypted the data key.</param>
/// <param name="Wrapped">The data key. SSE-C: the name is empty, and <see cref="CustomerKey"/> understands the box.</param>
/// <param name="Context">See EncryptionRequest.Context.</param>
internal sealed record SealedKey(EncryptionKind Kind, WrappedKey Wrapped, string Context)
{
    /// <summary>Null: the data was encrypted for the register that has it.</summary>
    public SealedHome? Home { get; init; }

    /// <summary>See EncryptionRequest.Label. It is stored in a separate field, which older releases ignore.</summary>
    public string? Label { get; init; }

    /// <exception cref="RecordFormatException">Malformed, or of a kind that this release does not know.</exception>
    public static SealedKey Read(ReadOnlySpan<byte> field, string? label)
    {
        ByteReader reader = RecordFormat.Reader(field);
        EncryptionKind kind = (EncryptionKind)reader.Byte();
        if (kind is not (EncryptionKind.SseS3 or EncryptionKind.SseKms or EncryptionKind.SseC))
        {
            throw RecordFormatException.Malformed($"encryption kind {(int)kind} is unknown");
        }

        string masterKey = reader.Text();
        byte[] box = reader.Bytes().ToArray();
        SealedKey key = new(kind, new WrappedKey(masterKey, box), reader.Text()) { Label = label };
        if (reader.IsAtEnd)
        {
            return key;
        }

        string place = reader.Text();
        DataId[] pieces = new DataId[reader.Count()];
        for (int i = 0; i < pieces.Length; i++)
        {
            pieces[i] = new DataId(reader.BigEndian64(), reader.BigEndian64());
        }

        return key with { Home = new SealedHome(place, pieces) };
    }

    /// <summary>What the data key is bound to.</summary>
    public string PlaceIn(RegisterKey register) => Home?.Place ?? ObjectEncryption.PlaceOf(register, Context);

    /// <summary>Returns the key in a form that stays valid when its data gets other IDs or another register.</summary>
    /// <param name="register">The register of the object.</param>
    /// <param name="pieces">The IDs under which the pieces were encrypted. A key that has a home ignores them.</param>
    public SealedKey WithHome(RegisterKey register, IEnumerable<DataId> pieces) =>
        Home is null ? this with { Home = new SealedHome(PlaceIn(register), [.. pieces]) } : this;

    public byte[] Encode()
    {
        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        writer.Byte((byte)Kind);
        writer.Text(Wrapped.MasterKey);
        writer.Bytes(Wrapped.Box.Span);
        writer.Text(Context);
        if (Home is not null)
        {
            writer.Text(Home.Place);
            writer.Number(Home.Pieces.Count);
            foreach (DataId piece in Home.Pieces)
            {
                writer.BigEndian64(piece.Clock);
                writer.BigEndian64(piece.Random);
            }
        }

        return writer.Detach();
    }

    public bool IsSameWish(EncryptionRequest request, string? masterKey) =>
        Kind == request.Kind
        && Context == request.Context
        && Label == request.Label
        && (Kind != EncryptionKind.SseKms || Wrapped.MasterKey == masterKey);
}
