using Cairn.Client.Admin;

namespace Cairn.Admin.Live;

/// <param name="Drive">Null if the node does not know it.</param>
internal sealed record DriveAnswer(DriveStatus? Drive);
