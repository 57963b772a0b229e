using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Primitives.Ids;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;

namespace Cairn.Server.Startup;

/// <summary>The document that records what --init has done. It also holds the lease that lets one node work at a time.</summary>
/// <remarks>
/// Concurrency: the holder rewrites the document regularly. Another node takes over after it has seen no change for the lease time on
/// its own clock, so clocks need not agree. Every write checks the holder, which stops a former holder at its next write.
/// Failure: an IOException means that the document is unavailable or that the lease was lost. The caller tries again.
/// </remarks>
internal sealed class InitJournal(DocumentCatalog documents, string ownNode, TimeProvider time)
{
    /// <summary>This allows for several late renewals. A write takes two seconds longer while a node is offline.</summary>
    public static readonly TimeSpan LeaseTime = TimeSpan.FromSeconds(20);

    private const string Name = "init/journal";

    private (VersionId? Version, long Since) _seen;

    public async Task<InitRecord> ReadAsync(CancellationToken cancellationToken)
    {
        DocumentResult read = await documents.ReadAsync(Name, cancellationToken);
        Document? document = read.Error == ObjectError.NoSuchDocument ? null : OrThrow(read);
        if (document?.Version != _seen.Version)
        {
            _seen = (document?.Version, time.GetTimestamp());
        }

        return InitRecord.Decode(document);
    }

    /// <summary>Takes the lease if it is free, has expired, or was held by this node before a restart.</summary>
    /// <returns>The current record, or null if another node holds the lease.</returns>
    public async Task<InitRecord?> TryAcquireAsync(CancellationToken cancellationToken)
    {
        InitRecord record = await ReadAsync(cancellationToken);
        if (record.Holder is not null && record.Holder != ownNode && time.GetElapsedTime(_seen.Since) < LeaseTime)
        {
            return null;
        }

        byte[] held = (record with { Holder = ownNode }).Encode();
        record = InitRecord.Decode(
            OrThrow(await documents.UpdateAsync(Name, present => present?.Version == _seen.Version ? held : null, cancellationToken)));
        return record.Holder == ownNode ? record : null;
    }

    public Task RecordAsync(string itemId, ItemState state, CancellationToken cancellationToken) =>
        ChangeAsync(record => record with { Items = new(record.Items) { [itemId] = state } }, cancellationToken);

    public Task RenewAsync(CancellationToken cancellationToken) => ChangeAsync(record => record, cancellationToken);

    public Task ReleaseAsync(bool isComplete, CancellationToken cancellationToken) =>
        ChangeAsync(record => record with { Holder = null, IsInitialized = record.IsInitialized || isComplete }, cancellationToken);

    private static Document OrThrow(DocumentResult result) => result.IsOk
        ? result.Document
        : throw new IOException($"The journal of --init is unavailable ({result.Error}). {result.Problem}".TrimEnd());

    private async Task ChangeAsync(Func<InitRecord, InitRecord> change, CancellationToken cancellationToken)
    {
        byte[]? content = null;
        OrThrow(await documents.UpdateAsync(Name, Decide, cancellationToken));
        if (content is null)
        {
            throw new IOException("Another node has taken over the work of --init.");
        }

        if (content.Length > DocumentCatalog.MostContentBytes)
        {
            throw new ProvisioningException("The journal of --init is full. Create the remaining items with 'cairn apply'.");
        }

        byte[]? Decide(Document? present)
        {
            InitRecord record = InitRecord.Decode(present);
            content = record.Holder == ownNode ? change(record).Encode() : null;
            return content?.Length <= DocumentCatalog.MostContentBytes ? content : null;
        }
    }
}
