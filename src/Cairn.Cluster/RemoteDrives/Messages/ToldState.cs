using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.RemoteDrives.Messages;

/// <summary>The state that a node has reported for one of its drives.</summary>
internal readonly record struct ToldState(DriveId Drive, DriveState State);
