using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>The identity of a drive and where it belongs: the content of format.json.</summary>
/// <remarks>
/// Invariants: Drives contains Drive once. If two formats of one deployment differ, the one with the higher epoch lists
/// the current drives.
/// </remarks>
public sealed record DriveFormat
{
    /// <summary>The newest drive format that this release writes and reads.</summary>
    public const int CurrentVersion = 1;

    public const string FileName = "format.json";

    /// <summary>The format version of everything on the drive.</summary>
    public int Version { get; init; } = CurrentVersion;

    public required DeploymentId Deployment { get; init; }

    public required DriveId Drive { get; init; }

    /// <summary>All drives of this node, by position.</summary>
    public required IReadOnlyList<DriveId> Drives { get; init; }

    /// <summary>Rises with every change of <see cref="Drives"/>.</summary>
    public required long Epoch { get; init; }

    /// <summary>The drive's position among the drives of its node, from 0.</summary>
    public int Position
    {
        get
        {
            for (int i = 0; i < Drives.Count; i++)
            {
                if (Drives[i] == Drive)
                {
                    return i;
                }
            }

            return -1;
        }
    }
}
