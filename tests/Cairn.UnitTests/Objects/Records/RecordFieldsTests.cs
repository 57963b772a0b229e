using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Records;

/// <remarks>
/// Method: records of every kind that has fields are compared with golden files, and read with fields that no release has defined
/// yet; a sorted dictionary says what a set of fields must hold; bytes changed by chance must be read or refused by name.
/// </remarks>
public sealed class RecordFieldsTests
{
    /// <summary>Not defined yet: one that may be passed over, and a critical one.</summary>
    private const int Unknown = 1_000;
    private const int Critical = 1_001;

    private static readonly RecordFields Fields = RecordFields.None.With(Unknown, [7, 8, 9]).WithAcl("o =:FULL_CONTROL *:READ");

    public static TheoryData<string> Kinds => ["single", "multipart", "marker", "upload"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Format_2_has_the_bytes_of_its_golden_file_and_comes_back(string kind)
    {
        byte[] encoded = Encode(kind, Fields);
        GoldenFile.Check($"Objects/Records/{kind}.v2", encoded);
        Assert.Equal(Fields.Encoded.ToArray(), Decode(kind, encoded).Encoded.ToArray());
        for (int size = 0; size < encoded.Length; size++)
        {
            Assert.Throws<RecordFormatException>(() => Decode(kind, encoded[..size]));
        }
    }

    [Fact]
    public void Id_of_another_store_has_the_bytes_of_its_golden_file_and_is_in_the_head()
    {
        Guid id = Guid.Parse("6e7794de-9a3c-4cb5-a227-ad9b97c83523");
        byte[] encoded = Encode("marker", RecordFields.None.WithAcl("o =:FULL_CONTROL").WithOrigin(id));
        GoldenFile.Check("Objects/Records/origin.v2", encoded);
        Assert.Equal(id, Decode("marker", encoded).Origin);
        Assert.Equal(id, VersionRecordCodec.DecodeHead(encoded).Origin);
        Assert.Null(VersionRecordCodec.DecodeHead(Encode("marker", Fields)).Origin);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Without_fields_a_record_is_as_older_releases_read_it(string kind)
    {
        RecordFields none = Fields.With(Unknown, null).WithAcl(null);
        Assert.Equal(1, Encode(kind, none)[0]);
        Assert.Same(RecordFields.None, Decode(kind, Encode(kind, none)));
    }

    [Fact]
    public void A_field_that_nobody_knows_stays_when_the_record_changes()
    {
        VersionRecord read = Read(RecordSamples.Single with { Fields = Fields });
        VersionRecord changed = Read(read with { Tags = [], Fields = read.Fields.WithAcl(null) });
        Assert.Null(changed.Fields.Acl);
        Assert.True(changed.Fields.TryFind(Unknown, out ReadOnlySpan<byte> kept));
        Assert.Equal([7, 8, 9], kept.ToArray());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_record_with_a_critical_field_that_nobody_knows_is_healed_and_not_used(string kind)
    {
        byte[] encoded = Encode(kind, Fields.With(Critical, []));
        RecordFormatException refusal = Assert.Throws<RecordFormatException>(() => Decode(kind, encoded));
        Assert.Contains("field 1001", refusal.Message, StringComparison.Ordinal);
        if (kind == "upload")
        {
            Assert.Equal(RecordSamples.Upload.Pieces.Count, UploadRecordCodec.DecodePieces(encoded).Count);
            return;
        }

        Assert.Throws<RecordFormatException>(() => VersionRecordCodec.DecodeHead(encoded));
        Assert.Equal(SampleOf(kind).Pieces.Count, VersionRecordCodec.DecodePieces(encoded).Count);
    }

    [Fact]
    public void A_listing_reads_over_the_fields()
    {
        VersionHead head = VersionRecordCodec.DecodeHead(Encode("multipart", Fields));
        Assert.Equal((RecordSamples.Multipart.Size, RecordSamples.Multipart.ETag), (head.Size, head.ETag));
        Assert.True(VersionRecordCodec.DecodeHead(Encode("marker", Fields)).IsDeleteMarker);
        Assert.Equal(RecordSamples.Tags, VersionRecordCodec.DecodeMetadata(Encode("single", Fields)).Tags);
    }

    [Fact]
    public void A_lock_has_the_bytes_of_its_golden_file_and_comes_back()
    {
        Retention retention = new(RetentionMode.Compliance, new DateTimeOffset(2030, 1, 2, 3, 4, 5, 678, TimeSpan.Zero));
        RecordFields locked = RecordFields.None.WithLegalHold(true).WithRetention(retention);
        byte[] encoded = Encode("single", locked);
        GoldenFile.Check("Objects/Records/locked.v2", encoded);
        RecordFields read = VersionRecordCodec.DecodeFields(encoded);
        Assert.Equal((retention, true), (read.Retention, read.LegalHold));
        Assert.Same(RecordFields.None, read.WithRetention(null).WithLegalHold(null));
    }

    [Fact]
    public void An_encryption_has_the_bytes_of_its_golden_file_and_comes_back()
    {
        SealedKey key = new(EncryptionKind.SseKms, new WrappedKey("first", new byte[] { 1, 2, 3 }), "e30=");
        byte[] encoded = Encode("single", RecordFields.None.WithEncryption(key));
        GoldenFile.Check("Objects/Records/encrypted.v2", encoded);
        SealedKey read = VersionRecordCodec.DecodeFields(encoded).Encryption!;
        Assert.Equal((key.Kind, "first", key.Context), (read.Kind, read.Wrapped.MasterKey, read.Context));
        Assert.Equal(key.Wrapped.Box.ToArray(), read.Wrapped.Box.ToArray());
    }

    // Taken for none, it would have ciphertext handed out as the content.
    [Theory]
    [InlineData(new byte[] { 37, 0 })]
    [InlineData(new byte[] { 37, 4, 9, 0, 0, 0 })]
    [InlineData(new byte[] { 37, 3, 1, 0, 5 })]
    public void A_damaged_encryption_is_refused_and_not_taken_for_none(byte[] encoded) =>
        Assert.Throws<RecordFormatException>(() => RecordFields.Read(encoded).Encryption);

    // A lock that cannot be read must not let the version go.
    [Theory]
    [InlineData(new byte[] { 33, 0 })]
    [InlineData(new byte[] { 33, 2, 3, 1 })]
    [InlineData(new byte[] { 33, 10, 2, 255, 255, 255, 255, 255, 255, 255, 255, 127 })]
    [InlineData(new byte[] { 35, 0 })]
    public void A_damaged_lock_is_refused_and_not_taken_for_none(byte[] encoded) =>
        Assert.Throws<RecordFormatException>(() => RecordFields.Read(encoded).AllowRemoval(DateTimeOffset.MaxValue, true));

    [Theory]
    [InlineData(new byte[] { 4, 0, 2, 0 })]
    [InlineData(new byte[] { 4, 0, 4, 0 })]
    [InlineData(new byte[] { 0, 0 })]
    [InlineData(new byte[] { 4, 2, 1 })]
    [InlineData(new byte[] { 4 })]
    public void Fields_out_of_order_or_cut_short_are_refused(byte[] encoded) =>
        Assert.Throws<RecordFormatException>(() => RecordFields.Read(encoded));

    [Fact]
    public void Any_fields_hold_what_was_put_last()
    {
        SimRandom random = new(1);
        SortedDictionary<int, byte[]> model = [];
        RecordFields fields = RecordFields.None;
        for (int step = 0; step < 2_000; step++)
        {
            int number = 2 * (1 + random.Next(100));
            byte[]? value = random.Chance(0.5) ? null : new byte[random.Next(300)];
            random.Fill(value);
            fields = fields.With(number, value);
            model.Remove(number);
            if (value is not null)
            {
                model.Add(number, value);
            }

            RecordFields read = RecordFields.Read(fields.Encoded);
            Assert.Equal(model.Count == 0, read.IsEmpty);
            for (int asked = 2; asked <= 200; asked += 2)
            {
                Assert.Equal(model.ContainsKey(asked), read.TryFind(asked, out ReadOnlySpan<byte> found));
                Assert.Equal(model.GetValueOrDefault(asked, []), found.ToArray());
            }
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Changed_bytes_are_read_or_refused_by_name(string kind)
    {
        SimRandom random = new(1);
        byte[] whole = Encode(kind, Fields);
        int refused = 0;
        for (int attempt = 0; attempt < 20_000; attempt++)
        {
            byte[] bytes = [.. whole];
            for (int change = random.Next(3); change >= 0; change--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            try
            {
                Decode(kind, bytes);
            }
            catch (RecordFormatException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 1_000, 19_999);
    }

    private static VersionRecord SampleOf(string kind) => kind switch
    {
        "single" => RecordSamples.Single,
        "multipart" => RecordSamples.Multipart,
        _ => VersionRecord.DeleteMarker,
    };

    private static byte[] Encode(string kind, RecordFields fields) => kind == "upload"
        ? UploadRecordCodec.Encode(RecordSamples.Upload with { Fields = fields })
        : VersionRecordCodec.Encode(SampleOf(kind) with { Fields = fields });

    private static RecordFields Decode(string kind, byte[] bytes) => kind == "upload"
        ? UploadRecordCodec.Decode(RecordSamples.Value(bytes, RecordSamples.Upload.Pieces)).Fields
        : VersionRecordCodec.Decode(RecordSamples.Value(bytes, SampleOf(kind).Pieces), withParts: true).Fields;

    private static VersionRecord Read(VersionRecord record) => VersionRecordCodec.Decode(
        RecordSamples.Value(VersionRecordCodec.Encode(record), record.Pieces), withParts: true);
}
