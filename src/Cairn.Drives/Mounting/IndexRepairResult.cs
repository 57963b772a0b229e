using Cairn.Drives.Salvage;

namespace Cairn.Drives.Mounting;

/// <summary>The outcome of the repair of an index.</summary>
/// <param name="Losses">What the new index may lack.</param>
/// <param name="Rows">The number of rows that were copied.</param>
/// <param name="OldIndex">The folder that holds the old index, relative to the drive.</param>
/// <param name="Earlier">What the old index already lacked.</param>
public sealed record IndexRepairResult(IndexLosses Losses, long Rows, string OldIndex, EarlierLosses Earlier);
