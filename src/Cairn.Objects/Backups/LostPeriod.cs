using System.Text.Json;
using Cairn.Objects.Documents;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Backups;

/// <summary>A period of which the store knows no write. A copy elsewhere that dates from it may be the only one.</summary>
/// <param name="From">The period begins after this time.</param>
/// <param name="To">The period includes this time.</param>
/// <param name="IsRestore">The store was restored. Otherwise it was stopped, and its drives may have been rolled back.</param>
public sealed record LostPeriod(DateTimeOffset From, DateTimeOffset To, bool IsRestore)
{
    /// <summary>Backups include this document, so a second restore keeps the period of the first.</summary>
    private const string DocumentName = "restores";

    /// <summary>The periods are sent in one header, so the oldest ones are merged beyond this number.</summary>
    private const int MaxRestores = 16;

    /// <summary>Returns the periods between each restore of the whole store and its restore point.</summary>
    public static async ValueTask<LostPeriod[]> ReadRestoresAsync(DocumentCatalog documents, CancellationToken cancellationToken) =>
        Decode((await documents.ReadAsync(DocumentName, cancellationToken)).OrNone().Demand());

    /// <summary>Returns the same periods from the cache if possible.</summary>
    public static async ValueTask<ObjectResult<LostPeriod[]>> FindRestoresAsync(
        DocumentCatalog documents, CancellationToken cancellationToken)
    {
        ObjectResult<Document?> found = (await documents.FindAsync(DocumentName, cancellationToken)).OrNone();
        return new(found.Error, Decode(found.Value));
    }

    public async ValueTask AddToRestoresAsync(DocumentCatalog documents, CancellationToken cancellationToken)
    {
        (await documents.UpdateAsync(DocumentName, Add, cancellationToken)).OrNone().Demand();

        byte[] Add(Document? present) =>
            JsonSerializer.SerializeToUtf8Bytes([.. MakeRoom(Decode(present)), this], BackupStatusJson.Default.LostPeriodArray);
    }

    /// <summary>After a restore, a time in the future counts too, because the clock of either store may have been wrong.</summary>
    public bool Contains(DateTimeOffset time, DateTimeOffset now) => time > From && (time <= To || (IsRestore && time.IsAheadOf(now)));

    private static LostPeriod[] MakeRoom(LostPeriod[] periods) => periods.Length < MaxRestores
        ? periods
        : [new(periods[..2].Min(period => period.From), periods[..2].Max(period => period.To), IsRestore: true), .. periods[2..]];

    private static LostPeriod[] Decode(Document? document) =>
        document?.Decode(static content => JsonSerializer.Deserialize(content.Span, BackupStatusJson.Default.LostPeriodArray)!) ?? [];
}
