using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine;

/// <summary>Identifies a version that is missing or damaged on some drive.</summary>
internal readonly record struct RepairTicket(RegisterKey Key, VersionId Slot);
