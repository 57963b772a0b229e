using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Checks;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Salvage;

/// <summary>A version or a delete marker that at least one salvaged drive holds.</summary>
/// <remarks>Concurrency: one caller for all versions of a key.</remarks>
public sealed class SalvagedVersion
{
    private readonly SalvageRegister _register;
    private readonly JudgedValue _value;

    internal SalvagedVersion(SalvageRegister register, JudgedValue value)
    {
        _register = register;
        _value = value;
    }

    public VersionStanding Standing => _value.Standing;

    /// <summary>Why the version is undecided or deleted, as a sentence. It is null for other versions.</summary>
    public string? Reason => _value.Reason;

    /// <summary>The version ID, or the birth of a null version, because the drives may hold several of those.</summary>
    public string UniqueId => $"{_value.Entry.Birth}{(_register.IsFallback ? "-kept" : "")}";

    /// <summary>False if the last copy had neither an MD5 digest nor a checksum to be compared with.</summary>
    public bool IsVerified { get; private set; } = true;

    /// <exception cref="RecordFormatException">The record is malformed, or a newer release wrote it.</exception>
    public ObjectDescription Describe()
    {
        var value = RegisterValue.Of(_value.Entry);
        VersionRecord record = VersionRecordCodec.Decode(value, withParts: false);
        string key = Encoding.UTF8.GetString(_register.Key.Name.Span);
        return Descriptions.Of(key, value, record, isVersioned: !value.Slot.IsNull) with
        {
            Encryption = record.Fields.Encryption is { } sealedKey ? ObjectEncryption.Describe(sealedKey) : null,
        };
    }

    /// <summary>Passes the decrypted content to a writer, and starts again with other shards if it is wrong.</summary>
    /// <param name="keys">The keys for encrypted versions.</param>
    /// <param name="write">
    /// Stores the content, but only if the sequence ends without an exception. Each block is valid until the next one
    /// is requested. The sequence can be read more than once.
    /// </param>
    /// <exception cref="UnreadableVersionException">No attempt gave the right content.</exception>
    public async Task CopyAsync(SalvageKeys keys, Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, Task> write)
    {
        UnreadableVersionException? first = null;
        foreach ((RegisterEntry entry, ShardSource[] sources) in await _register.ListEncodingsAsync(_value.Entry))
        {
            VersionRecord record = VersionRecordCodec.Decode(RegisterValue.Of(entry), withParts: true);

            // A shard can hold wrong bytes under valid checksums. Leaving out one drive at a time finds it.
            foreach (ShardSource? suspect in sources.Prepend(null))
            {
                try
                {
                    ObjectEncryption? encryption = record.Fields.Encryption is { } key
                        ? keys.Open(_register.Key, key)
                        : null;
                    ShardSource[] others = Array.FindAll(sources, other => other != suspect);
                    await write(ReadAsync(record, encryption, others, isRetry: suspect is not null, default));
                    return;
                }
                catch (UnreadableVersionException failure)
                {
                    first ??= failure;
                    if (suspect is null && !failure.IsMismatch)
                    {
                        break;
                    }
                }
            }
        }

        throw first!;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        VersionRecord record,
        ObjectEncryption? encryption,
        ShardSource[] sources,
        bool isRetry,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> content = new();
        for (int index = 0; index < record.Pieces.Count; index++)
        {
            using PieceDigest digest = new(record, index, encryption);
            await using StripeDecoder decoder = new(record.Pieces[index], sources) { Compares = record.Fields.Origin is not null };
            for (long stripe = 0; stripe < decoder.StripeCount; stripe++)
            {
                ReadOnlyMemory<byte> stored = await decoder.ReadAsync(stripe, cancellationToken);
                content.ResetWrittenCount();
                content.Write(digest.Append(stored.Span));
                yield return content.WrittenMemory;
            }

            // Once shards have disagreed, content that the record does not confirm needs more than k that agree.
            ContentVerdict verdict = digest.Judge();
            IsVerified = verdict == ContentVerdict.Intact;
            bool isDoubtful = decoder.HasGuessed || !(decoder.Agrees ?? !isRetry);
            if (verdict == ContentVerdict.WrongContent || (!IsVerified && isDoubtful))
            {
                throw new UnreadableVersionException(
                    "Its shards do not match its ETag or checksum.") { IsMismatch = true };
            }
        }
    }
}
