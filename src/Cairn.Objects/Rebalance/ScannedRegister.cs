using Cairn.Drives.Registers;

namespace Cairn.Objects.Rebalance;

/// <summary>A register, and those of its slots that need work.</summary>
internal sealed record ScannedRegister(RegisterKey Key, List<ScannedSlot> Slots);
