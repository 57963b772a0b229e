using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cairn.Client.Admin;

namespace Cairn.Migration.History;

/// <summary>The target's record of what earlier runs brought to one bucket, or to the identities.</summary>
/// <remarks>
/// Purpose: without it, an item that someone removed from Cairn looks like one that has not been copied yet.
/// Failure: an older node keeps no record, and the credentials may lack the permission. The history then starts empty.
/// See: docs/formats/migration-mark.md.
/// </remarks>
internal sealed class MigrationHistory
{
    /// <summary>The note for a run that has no record.</summary>
    public const string Unavailable =
        "Cairn keeps no record of this run, so a later run cannot notice what was removed "
        + "from Cairn. The record requires upgraded nodes and the permission admin:ImportIAM.";

    private readonly AdminClient _admin;
    private readonly string? _bucket;
    private readonly HashSet<string> _items;

    private MigrationHistory(AdminClient admin, string? bucket, MigrationRecord? record)
    {
        _admin = admin;
        _bucket = bucket;
        IsAvailable = record is not null;
        Record = record ?? new MigrationRecord();
        _items = [.. Record.Items];
    }

    public bool IsAvailable { get; private set; }

    /// <summary>The record as it was read or will be saved, apart from its items.</summary>
    public MigrationRecord Record { get; set; }

    /// <summary>Reads the history of a bucket, or that of the identities if the bucket is null.</summary>
    public static async Task<MigrationHistory> ReadAsync(
        AdminClient admin, string? bucket, CancellationToken cancellationToken)
    {
        try
        {
            return new MigrationHistory(admin, bucket, await admin.GetMigrationRecordAsync(bucket, cancellationToken));
        }
        catch (AdminException refusal) when (IsUnsupported(refusal))
        {
            return new MigrationHistory(admin, bucket, record: null);
        }
    }

    public bool Contains(string item) => _items.Contains(ComputeDigest(item));

    public void Add(string item) => _items.Add(ComputeDigest(item));

    public void Remove(string item) => _items.Remove(ComputeDigest(item));

    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (!IsAvailable)
        {
            return;
        }

        try
        {
            await _admin.PutMigrationRecordAsync(_bucket, Record with { Items = [.. _items] }, cancellationToken);
        }
        catch (AdminException refusal) when (IsUnsupported(refusal))
        {
            // During an upgrade, a load balancer may send the two requests to nodes of different releases.
            IsAvailable = false;
        }
    }

    private static bool IsUnsupported(AdminException refusal) =>
        refusal.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden or HttpStatusCode.NotImplemented;

    private static string ComputeDigest(string item) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(item)), 0, 8);
}
