namespace Cairn.Drives.Inspection;

/// <summary>
/// The registers whose newest version a drive has acknowledged but lacks, while other drives have it.
/// </summary>
/// <param name="Count">The total number of such registers.</param>
/// <param name="Examples">The first few, each as space, bucket and name.</param>
public sealed record DriveLosses(long Count, IReadOnlyList<string> Examples);
