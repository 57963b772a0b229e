using Cairn.Drives.Index;
using Cairn.Objects.Salvage;

namespace Cairn.Server.Inspection;

/// <summary>The outcome of <c>cairn drive repair</c> for one drive.</summary>
internal sealed record RepairedDrive(string Path)
{
    /// <summary>Why the command has failed, or null.</summary>
    public string? Problem { get; init; }

    public long Rows { get; init; }

    /// <summary>The folder of the old index, or null if the index was not replaced.</summary>
    public string? OldIndex { get; init; }

    /// <summary>Whether the store has no other drive, so that nothing can restore what is lost.</summary>
    public bool IsOnlyDrive { get; init; }

    public IReadOnlyList<DamagedKey> Keys { get; init; } = [];

    /// <summary>Whether more keys are damaged than <see cref="Keys"/> holds.</summary>
    public bool HasMoreKeys { get; init; }

    public IReadOnlyList<LostKeys> Ranges { get; init; } = [];

    public IReadOnlyList<LostRecords> LogRecords { get; init; } = [];

    /// <summary>Whether the drive already lacked writes before the command, as after a start with a damaged log.</summary>
    public bool WasRecovering { get; init; }

    /// <summary>Whether the drive's copy of the layout is missing or damaged in both of its files.</summary>
    public bool IsLayoutLost { get; init; }

    public bool HasLosses => IsLayoutLost || WasRecovering || Keys.Count > 0 || Ranges.Count > 0 || LogRecords.Count > 0;
}
