using System.Security.Cryptography;

namespace Cairn.Tables.Backups;

/// <summary>A backup: where each table stood. It holds no rows, since files never change and a tag keeps them.</summary>
/// <param name="Format">1.</param>
/// <param name="NodeId">The node that made it.</param>
/// <param name="Tables">The tables.</param>
/// <param name="Checksum">SHA-256 of the list of tables as JSON.</param>
internal sealed record BackupFile(int Format, string NodeId, IReadOnlyList<BackupEntry> Tables, string Checksum)
{
    private const int CurrentFormat = 1;

    public IReadOnlyList<BackupView> Views { get; init; } = [];

    /// <summary>The views have a checksum of their own, so that older releases can still verify the tables.</summary>
    public string ViewsChecksum { get; init; } = ChecksumOf<BackupView>([]);

    /// <summary>The metadata of the tables. It is a separate list for the same reason.</summary>
    public IReadOnlyList<SavedTable> States { get; init; } = [];

    public string StatesChecksum { get; init; } = ChecksumOf<SavedTable>([]);

    public static BackupFile Of(
        string nodeId, IReadOnlyList<BackupEntry> tables, IReadOnlyList<SavedTable> states, IReadOnlyList<BackupView> views) =>
        new(CurrentFormat, nodeId, tables, ChecksumOf(tables))
        {
            Views = views,
            ViewsChecksum = ChecksumOf(views),
            States = states,
            StatesChecksum = ChecksumOf(states),
        };

    public static BackupFile Decode(byte[] content, string name) =>
        JsonText.Decode<BackupFile>(content, $"The backup {name}") is { Format: CurrentFormat } file
            && file.Checksum == ChecksumOf(file.Tables) && file.ViewsChecksum == ChecksumOf(file.Views)
            && file.StatesChecksum == ChecksumOf(file.States)
            ? file
            : throw new TableException(
                TableError.Damaged,
                $"The backup {name} is damaged or has a newer format. Use another backup, or set from_latest, which needs no backup.");

    /// <summary>Checks whether the backup has the same tables and views, whichever metadata files describe the tables now.</summary>
    /// <remarks>Removing the tag of an expired backup writes a metadata file, and that must not cause another backup.</remarks>
    public bool Holds(BackupFile other) => ViewsChecksum == other.ViewsChecksum && StatesChecksum == other.StatesChecksum
        && Tables.Select(table => table with { Metadata = "" }).SequenceEqual(other.Tables.Select(table => table with { Metadata = "" }));

    private static string ChecksumOf<T>(IReadOnlyList<T> items) => Convert.ToHexStringLower(SHA256.HashData(JsonText.Encode(items)));
}
