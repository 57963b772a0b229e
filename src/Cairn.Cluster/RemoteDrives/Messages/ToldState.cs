using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>The state that a node has reported for one of its drives.</summary>
/// <param name="Drive">The drive.</param>
/// <param name="State">Its state.</param>
/// <param name="IsKeepingUp">No call of a client has stalled on the drive. An older node does not report this.</param>
internal readonly record struct ToldState(DriveId Drive, DriveState State, bool IsKeepingUp = false);
