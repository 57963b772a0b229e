namespace Cairn.SimulationTests;

/// <summary>What happens at one write to the store. After a crash, no later write of the node takes effect.</summary>
internal enum StoreFault
{
    CrashBefore,
    CrashAfter,
    LostRequest,
    LostResponse,
}
