namespace Cairn.SystemTests.Kubernetes;

/// <summary>The private network of a real kubelet, in which a control plane can run.</summary>
/// <param name="Address">The address at which pods reach the control plane.</param>
/// <param name="ProgramFolder">Has scripts that start the programs of Kubernetes in that network.</param>
/// <param name="Forward">Returns a port on the test's loopback that leads to a port in that network.</param>
internal sealed record MachineNetwork(string Address, string ProgramFolder, Func<int, int> Forward);
