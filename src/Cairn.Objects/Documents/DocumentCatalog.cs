using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Caching;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Documents;

/// <summary>The documents of the system: users, policies, settings of buckets, how far jobs have come.</summary>
/// <remarks>
/// Consistency: ReadAsync and all changes are linearizable for each document. FindAsync answers from memory where it can, never
/// with less than was answered before the call; while a change is under way, nodes may differ for two seconds at most.
/// Failure: as ObjectStore. A change made while another node is away takes two seconds longer.
/// Compatibility: the first document that is ever written ends the way back to releases that know none (VersionRequirement). So
/// write none before somebody asks for what it holds.
/// Concurrency: any caller.
/// </remarks>
public sealed class DocumentCatalog
{
    /// <summary>Longest name, in bytes of UTF-8.</summary>
    public const int MostNameBytes = 1024;

    /// <summary>Largest content in bytes. Each drive of the partition holds all of it, and a listing carries it.</summary>
    public const int MostContentBytes = 1 << 20;

    /// <summary>The wire versions that the identities pass to <see cref="FindOlderSite"/>.</summary>
    public const byte RolesVersion = ProtocolRange.WithRoles, AccessRulesVersion = ProtocolRange.WithRecovery;

    /// <summary>Stands before a document's name where nodes tell each other of it. No bucket's name has one.</summary>
    internal const char Mark = '/';

    /// <summary>About what a document takes in memory beside its content.</summary>
    private const int Overhead = 256;

    /// <summary>Remembered for a name without a document, so that asking for it again is as cheap as for one that exists.</summary>
    private static readonly Document Absent = new()
    {
        Name = "", Version = default, Created = default, Content = ReadOnlyMemory<byte>.Empty,
    };

    private readonly StoreEngine _engine;
    private readonly VersionRequirement _requirement;
    private readonly SharedCache<Document> _cache;
    private readonly RecordLister _lister;

    internal DocumentCatalog(StoreEngine engine, ICachePeers? peers, VersionRequirement requirement)
    {
        _engine = engine;
        _requirement = requirement;
        _lister = new RecordLister(engine.Quorum, RegisterSpace.Documents);
        _cache = new SharedCache<Document>(
            engine.Environment, peers, Mark.ToString(), static document => document.Content.Length + Overhead);
    }

    /// <summary>Makes sure that every node reads the newest syntax of policies, and keeps older releases out from then on.</summary>
    /// <returns>Null if such policies may be stored; otherwise a sentence that says why not.</returns>
    public async ValueTask<string?> AllowNewPolicySyntaxAsync(CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithNewPolicySyntax, cancellationToken) is { } obstacle
            ? $"Not every node can read this policy yet, because it has \"ID\", a repeated Sid or an action of another service. {obstacle}"
            : null;

    /// <summary>The same for what <see cref="ProtocolRange.WithWiderSettings"/> lists.</summary>
    /// <param name="subject">What is to be stored, such as "an empty ACL".</param>
    /// <param name="cancellationToken">Older releases may or may not be kept out.</param>
    public async ValueTask<string?> AllowWiderSettingsAsync(string subject, CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithWiderSettings, cancellationToken) is { } obstacle
            ? $"Not every node can read {subject} yet. {obstacle}"
            : null;

    /// <summary>The same for roles. An older node would give their sessions all permissions of the caller.</summary>
    public async ValueTask<string?> AllowRolesAsync(CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithRoles, cancellationToken) is { } obstacle
            ? $"Not every node enforces roles yet. {obstacle}"
            : null;

    /// <summary>The same for a rule about access that release 0.3.0 would ignore.</summary>
    public async ValueTask<string?> AllowAccessRuleAsync(string subject, CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithRecovery, cancellationToken) is { } obstacle
            ? $"Not every node enforces {subject} yet. {obstacle}"
            : null;

    /// <summary>The same for s3tables actions and the closed tables bucket, both of which an older node would ignore.</summary>
    public async ValueTask<string?> AllowTablePoliciesAsync(CancellationToken cancellationToken) =>
        await _requirement.EnsureAsync(ProtocolRange.WithTablePermissions, cancellationToken) is { } obstacle
            ? $"Not every node enforces permissions per table yet. {obstacle}"
            : null;

    /// <summary>Returns a sentence about another site that may not support a wire version, or null.</summary>
    /// <remarks>This does no I/O. A change that takes access away must never wait for another site.</remarks>
    public Func<byte, string?> FindOlderSite { get; set; } = static _ => null;

    /// <summary>As SharedCache.Changed.</summary>
    internal Action<string> Changed
    {
        set => _cache.Changed = value;
    }

    /// <summary>A document, from memory where it is there: cheap enough for every request.</summary>
    /// <returns>NoSuchDocument, or ReadQuorumLost.</returns>
    public ValueTask<DocumentResult> FindAsync(string name, CancellationToken cancellationToken) =>
        TryFind(name, out DocumentResult known) ? ValueTask.FromResult(known) : ReadAsync(name, cancellationToken);

    /// <summary>What FindAsync would answer without asking the drives.</summary>
    /// <param name="name">Of the document.</param>
    /// <param name="known">The document, or NoSuchDocument.</param>
    /// <returns>False when the drives have to be asked.</returns>
    public bool TryFind(string name, out DocumentResult known)
    {
        bool isKnown = _cache.TryGet(name, out Document? document, out bool isAging);
        if (isAging)
        {
            Renew(name);
        }

        known = ReferenceEquals(document, Absent)
            ? new DocumentResult(ObjectError.NoSuchDocument)
            : new DocumentResult(ObjectError.None, document);
        return isKnown;
    }

    /// <summary>A document as it is on the drives.</summary>
    /// <returns>As FindAsync.</returns>
    public async ValueTask<DocumentResult> ReadAsync(string name, CancellationToken cancellationToken)
    {
        RegisterKey key = KeyOf(name);
        (long Changes, long Read) mark = _cache.GetMark();
        ObjectResult<ResolvedRegister> read = await _engine.Quorum.ReadAsync(
            key, VersionId.Null, withInline: false, cancellationToken);
        if (!read.IsOk)
        {
            return new DocumentResult(read.Error);
        }

        if (read.Value.Slot is not { } value)
        {
            _cache.Offer(name, Absent, mark);
            return new DocumentResult(ObjectError.NoSuchDocument);
        }

        // What was worked out from a document is kept with it.
        Document document = Describe(name, value);
        document = _cache.FindLast(name) is { } last && last.Version == document.Version ? last : document;
        _cache.Offer(name, document, mark);
        return new DocumentResult(ObjectError.None, document);
    }

    /// <summary>Writes a document that must not exist.</summary>
    /// <returns>PreconditionFailed with the one that exists, or as all changes.</returns>
    public ValueTask<DocumentResult> CreateAsync(
        string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) => ChangeAsync(
            name,
            present => present is null ? Write(content) : MutationDecision.Stop(ObjectError.PreconditionFailed),
            cancellationToken);

    /// <summary>Gives a document new content, if nobody has changed it since it was seen.</summary>
    /// <returns>PreconditionFailed with the one that is there now, if there still is one; or as all changes.</returns>
    public ValueTask<DocumentResult> ReplaceAsync(
        Document seen, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(seen);
        return ChangeAsync(
            seen.Name,
            present => present?.Version == seen.Version ? Write(content) : MutationDecision.Stop(ObjectError.PreconditionFailed),
            cancellationToken);
    }

    /// <summary>Deletes a document, if nobody has changed it since it was seen.</summary>
    /// <returns>As ReplaceAsync.</returns>
    public ValueTask<DocumentResult> DeleteAsync(Document seen, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(seen);
        return ChangeAsync(
            seen.Name,
            present => present?.Version == seen.Version ? Removal : MutationDecision.Stop(ObjectError.PreconditionFailed),
            cancellationToken);
    }

    /// <summary>Deletes a document, whatever it holds by now.</summary>
    /// <returns>NoSuchDocument, or as all changes.</returns>
    public ValueTask<DocumentResult> DeleteAsync(string name, CancellationToken cancellationToken) => ChangeAsync(
        name,
        present => present is null ? MutationDecision.Stop(ObjectError.NoSuchDocument) : Removal,
        cancellationToken);

    /// <summary>Changes a document in one step, whoever else is at it.</summary>
    /// <param name="name">Of the document.</param>
    /// <param name="change">
    /// Gets the present document, null where there is none, and returns the new content; null leaves everything as it is. Pure; may
    /// be called again.
    /// </param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    /// <returns>NoSuchDocument where there is none and the change makes none; or as all changes.</returns>
    public ValueTask<DocumentResult> UpdateAsync(
        string name, Func<Document?, byte[]?> change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        return ChangeAsync(
            name,
            present => change(present) is { } content ? Write(content)
                : present is null ? MutationDecision.Stop(ObjectError.NoSuchDocument)
                : MutationDecision.Nothing,
            cancellationToken);
    }

    /// <summary>Documents by name, after a name, with a prefix; with their contents.</summary>
    /// <returns>Up to limit documents, and the name to go on behind (null at the end); or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<DocumentPage>> ListAsync(
        string prefix, string after, int limit, CancellationToken cancellationToken)
    {
        ObjectResult<(IReadOnlyList<Document> Documents, string? Next)> listed =
            await _lister.ListAsync(prefix, after, limit, Describe, cancellationToken);
        return listed.Error != ObjectError.None ? listed.Error : new DocumentPage(listed.Value.Documents, listed.Value.Next);
    }

    /// <summary>As UpdateAsync, for figures: other nodes are not told, and may find the former content for two more seconds.</summary>
    /// <returns>Whether the change gave new content; or as all changes.</returns>
    internal async ValueTask<ObjectResult<bool>> UpdateQuietlyAsync(
        string name, Func<Document?, byte[]?> change, CancellationToken cancellationToken)
    {
        DocumentResult changed = await ChangeAsync(
            name,
            present => change(present) is { } content ? Write(content) : MutationDecision.Stop(ObjectError.PreconditionFailed),
            isAnnounced: false,
            cancellationToken);
        return changed.Error is ObjectError.None or ObjectError.PreconditionFailed ? changed.IsOk : changed.Error;
    }

    /// <summary>The next look-up reads the document again.</summary>
    internal void Forget(string name) => _cache.Forget(name);

    private static MutationDecision Removal =>
        MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true });

    // Apart from the look-up, which then has nothing to allocate.
    private void Renew(string name) => _cache.Renew(() => ReadAsync(name, CancellationToken.None).AsTask());

    private static RegisterKey KeyOf(string name)
    {
        byte[] encoded = Encoding.UTF8.GetBytes(name);
        return encoded.Length is > 0 and <= MostNameBytes && !encoded.Contains(RegisterNames.KeyEnd)
            ? RegisterKey.Of(RegisterSpace.Documents, default, encoded)
            : throw new ArgumentException($"A document name must have 1 to {MostNameBytes} bytes, none of them NUL.", nameof(name));
    }

    private static Document Describe(string name, RegisterValue value)
    {
        DocumentRecord record = DocumentRecordCodec.Decode(value.Body.Span);
        return new Document { Name = name, Version = record.Version, Created = value.Birth.Time, Content = record.Content };
    }

    private MutationDecision Write(ReadOnlyMemory<byte> content)
    {
        if (content.Length > MostContentBytes)
        {
            throw new ArgumentException($"A document must not exceed {MostContentBytes} bytes.", nameof(content));
        }

        DocumentRecord record = new(new VersionId(_engine.Clock.NextStamp(Ballot.Zero)), content);
        return MutationDecision.Accept(
            new RegisterDraft { Slot = VersionId.Null, KeepsBirth = true, Body = DocumentRecordCodec.Encode(record) });
    }

    private ValueTask<DocumentResult> ChangeAsync(
        string name, Func<Document?, MutationDecision> decide, CancellationToken cancellationToken) =>
        ChangeAsync(name, decide, isAnnounced: true, cancellationToken);

    private async ValueTask<DocumentResult> ChangeAsync(
        string name, Func<Document?, MutationDecision> decide, bool isAnnounced, CancellationToken cancellationToken)
    {
        RegisterKey key = KeyOf(name);
        if (await _requirement.EnsureAsync(ProtocolRange.WithDocuments, cancellationToken) is { } problem)
        {
            return new DocumentResult(ObjectError.NodesOutdated, Problem: problem);
        }

        Document? present = null;
        try
        {
            ObjectResult<RegisterValue?> written = await _engine.Quorum.MutateAsync(
                key,
                VersionId.Null,
                state =>
                {
                    present = state.Slot is { } value ? Describe(name, value) : null;
                    MutationDecision decision = decide(present);
                    return present is null && decision.Draft is { } first
                        ? MutationDecision.Accept(first with { KeepsBirth = false })
                        : decision;
                },
                cancellationToken);
            return new DocumentResult(written.Error, written.Value is { } value ? Describe(name, value) : present);
        }
        finally
        {
            // Also after a refusal: what was in doubt before is certain now, and others may remember what it has replaced.
            if (isAnnounced)
            {
                await _cache.AnnounceAsync(name);
            }
            else
            {
                _cache.Forget(name);
            }
        }
    }
}
