using Cairn.TestSupport.Simulation;
using Xunit;

[assembly: AssemblyFixture(typeof(Cairn.SimulationTests.ExcuseReport))]

namespace Cairn.SimulationTests;

/// <summary>Prints how often each excuse was used, after the last test.</summary>
public sealed class ExcuseReport : IDisposable
{
    public void Dispose() => ExcuseTally.OfProcess.WriteCounts(Console.Out);
}
