using System.IO.Hashing;
using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Changes;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Inventory;

namespace Cairn.Objects.Inventory;

/// <summary>Everything that the feed of one bucket reads from the store.</summary>
/// <remarks>Failure: the methods throw an IOException if too few drives respond.</remarks>
public sealed class InventorySource
{
    /// <summary>A read is much cheaper than a write, so this many keep up with several hundred concurrent writers.</summary>
    private const int ConcurrentReads = 128;

    private readonly RegisterQuorum _registers;
    private readonly ChangeLog _log;

    internal InventorySource(RegisterQuorum registers, ChangeLog log, string id) =>
        (_registers, _log, Id, Bucket) = (registers, log, id, InventoryCatalog.BucketOf(id));

    /// <summary>The id of the configuration.</summary>
    public string Id { get; }

    public BucketId Bucket { get; }

    public ChangeCursor OpenCursor(long position) => new(_log, InventoryCatalog.Prefix + Id, position);

    /// <summary>Reads the configuration and the confirmed position from the drives. Returns null if the tables are switched off.</summary>
    public async Task<(InventoryModel Model, long Confirmed, bool IsStarted)?> ReadStateAsync(CancellationToken cancellationToken)
    {
        ChangeFollower? follower = (await _log.ReadStateAsync(cancellationToken)).Demand().Find(InventoryCatalog.Prefix + Id);
        InventorySettings? settings = InventorySettings.Of(
            (await _log.Documents.ReadAsync(InventorySettings.NameOf(Bucket), cancellationToken)).OrNone().Demand());
        return follower is not null && settings?.Id == Id ? (settings.ToModel(follower), follower.Position, settings.IsStarted) : null;
    }

    /// <summary>Reads the present state of the versions that were changed. An entry is null if its version does not exist.</summary>
    public async Task<ObservedVersion?[]> ObserveAsync(IReadOnlyList<ObjectChange> changes, CancellationToken cancellationToken)
    {
        var observed = new ObservedVersion?[changes.Count];
        await Task.WhenAll(Enumerable.Range(0, Math.Min(ConcurrentReads, changes.Count)).Select(async first =>
        {
            for (int index = first; index < changes.Count; index += ConcurrentReads)
            {
                ObjectChange change = changes[index];
                ResolvedRegister register = (await _registers.ReadAsync(
                    RegisterNames.OfObject(Bucket, change.Key), change.Version, withInline: false, cancellationToken)).Demand();
                observed[index] = register.Slot is { } value ? Describe(change.Key, value) : null;
            }
        }));
        return observed;
    }

    /// <summary>Lists one page of all versions.</summary>
    /// <param name="position">Empty for the first page.</param>
    /// <param name="limit">The size of the page.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <returns>The versions, and the position of the next page, which is null at the end.</returns>
    public async Task<(IReadOnlyList<ObservedVersion> Versions, string? Next)> ListAsync(
        string position, int limit, CancellationToken cancellationToken)
    {
        string[] parts = position.Split(' ');
        ListRequest request = new()
        {
            Space = RegisterSpace.Objects,
            Bucket = Bucket,
            From = Convert.FromBase64String(parts[0]),
            OlderThan = parts is [_, var birth] && VersionId.TryParse(birth, out VersionId version) ? version.Birth : null,
            AllVersions = true,
            Limit = limit,
        };
        RegisterPage page = (await _registers.ListAsync(request, cancellationToken)).Demand();
        List<ObservedVersion> versions = [];
        foreach (RegisterRow row in page.Rows)
        {
            string key = Encoding.UTF8.GetString(row.Name.Span);
            versions.AddRange(row.Values.Select(value => Describe(key, value)));
        }

        if (page.IsEnd || page.Rows is not [.., var last])
        {
            return (versions, page.IsEnd ? null : position);
        }

        return (versions, last.IsCut
            ? $"{Convert.ToBase64String(last.Name.Span)} {last.Values[^1].Birth}"
            : Convert.ToBase64String(RegisterNames.After(last.Name.Span)));
    }

    private ObservedVersion Describe(string key, RegisterValue value)
    {
        if (!VersionRecordCodec.CanParse(value))
        {
            return new ObservedVersion(
                Descriptions.OfUnparsable(key, value, !value.Slot.IsNull), value.Ballot, value.Birth, 0);
        }

        VersionRecord record = VersionRecordCodec.Decode(value, withParts: false);
        FoundVersion found = new(value, record)
        {
            Encryption = record.Fields.Encryption is { } sealedKey ? ObjectEncryption.Describe(sealedKey) : null,
        };
        byte[] body = RecordPieces.EncodeWithoutCodes(RegisterNames.OfObject(Bucket, key), value.Body.Span, value.Data);
        long digest = unchecked((long)XxHash3.HashToUInt64(body));
        Ballot written = VersionRecordCodec.GetWritten(value);
        return new ObservedVersion(Descriptions.Of(key, found, !value.Slot.IsNull), written, value.Birth, digest);
    }
}
