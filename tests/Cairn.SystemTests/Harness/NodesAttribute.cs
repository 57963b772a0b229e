namespace Cairn.SystemTests.Harness;

/// <summary>States how many nodes a test runs at once. The default is one, and a method overrides its class.</summary>
/// <remarks>See: <see cref="NodeAdmissionAttribute"/>.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NodesAttribute(int count) : Attribute
{
    public int Count { get; } = count;
}
