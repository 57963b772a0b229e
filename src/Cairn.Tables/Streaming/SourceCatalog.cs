using System.Text;
using Cairn.Tables.Core;
using Cairn.Tables.Storage;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Keeps the definitions of all sources in one object, so that a node polls them with one read.</summary>
internal sealed class SourceCatalog(TableServiceParts parts)
{
    public const string Undecryptable = "The connection settings of this source cannot be decrypted. If the nodes' "
        + "secret was replaced, add the source again with the same name. It keeps its offsets.";

    private const int PlainFormat = 1;

    // Earlier releases must refuse it, because they would ignore the mappings.
    private const int MappedFormat = 2;
    private const int MaxAttempts = 10;

    public SourceEnvironment Environment =>
        parts.Sources ?? throw TableException.NotSupported("This process cannot read from Kafka.");

    public static TableException NotFound(string name) =>
        new(TableError.NotFound, $"There is no source {name}. List the sources with: cairn sql source list");

    public async Task<List<SourceDefinition>> ListAsync(CancellationToken cancellationToken) =>
        Decode(await parts.Store.ReadAsync(StoreKeys.Sources, cancellationToken));

    public async Task<SourceDefinition> ReadAsync(string name, CancellationToken cancellationToken) =>
        (await ListAsync(cancellationToken)).Find(source => source.Name == name) ?? throw NotFound(name);

    /// <summary>Creates, replaces or removes a source.</summary>
    /// <param name="name">The source.</param>
    /// <param name="change">
    /// Takes its definition and those of the others, and returns the new one. It may be applied to its own result.
    /// </param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async Task ChangeAsync(
        string name, Func<SourceDefinition?, List<SourceDefinition>, SourceDefinition?> change,
        CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            StoredObject? stored = await parts.Store.ReadAsync(StoreKeys.Sources, cancellationToken);
            List<SourceDefinition> sources = Decode(stored);
            SourceDefinition? present = sources.Find(source => source.Name == name);
            sources.RemoveAll(source => source.Name == name);
            SourceDefinition? wanted = change(present, sources);
            if (wanted == present)
            {
                return;
            }

            if (wanted is not null)
            {
                sources.Add(wanted with { Revision = parts.NewId() });
            }

            sources.Sort((left, right) => string.CompareOrdinal(left.Name, right.Name));
            int format = sources.Exists(source => source.Mapping is not null) ? MappedFormat : PlainFormat;
            byte[] content = JsonText.Encode(new Document(format, sources));
            PutCondition condition = PutCondition.Unchanged(stored?.ETag);
            if (await parts.PutPatientlyAsync(StoreKeys.Sources, content, condition, cancellationToken) is not null)
            {
                return;
            }

            await parts.BackOffAsync(attempt, cancellationToken);
        }

        throw new TableException(TableError.Busy, "Too many concurrent changes to the sources. Try again.");
    }

    /// <summary>Returns the definition with these connection settings.</summary>
    public async Task<SourceDefinition> SealAsync(
        SourceDefinition source, TopicAddress address, CancellationToken cancellationToken)
    {
        string json = JsonText.EncodeText(address.Settings);
        string box = await Environment.Secrets.SealAsync(source.GetOwner(), json, cancellationToken)
            ?? throw new TableException(
                TableError.Unavailable,
                "The connection settings cannot be encrypted right now. 'cairn admin status' shows why.");
        return source with { Brokers = address.Brokers, Connection = box };
    }

    /// <summary>Returns null if this node cannot decrypt the connection settings.</summary>
    public async Task<TopicAddress?> TryUnsealAsync(SourceDefinition source, CancellationToken cancellationToken)
    {
        string? json = await Environment.Secrets.UnsealAsync(source.GetOwner(), source.Connection, cancellationToken);
        return json is null ? null : new TopicAddress(
            source.Topic,
            JsonText.Decode<Dictionary<string, string>>(Encoding.UTF8.GetBytes(json), $"The source {source.Name}"));
    }

    private static List<SourceDefinition> Decode(StoredObject? stored)
    {
        if (stored is null)
        {
            return [];
        }

        Document document = JsonText.Decode<Document>(stored.Content, $"The object {StoreKeys.Sources}");
        if (document.Format is not (PlainFormat or MappedFormat))
        {
            throw new TableException(
                TableError.Damaged, $"A newer version of Cairn wrote {StoreKeys.Sources}. Upgrade this node.");
        }

        return document.Sources;
    }

    private sealed record Document(int Format, List<SourceDefinition> Sources);
}
