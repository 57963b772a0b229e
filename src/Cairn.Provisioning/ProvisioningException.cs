namespace Cairn.Provisioning;

/// <summary>A declaration is invalid, or the store has refused a part of it. Trying again will not help.</summary>
/// <param name="problems">One message for each problem, with its file, line and field. None contains a secret.</param>
public sealed class ProvisioningException(params IReadOnlyList<string> problems) : Exception(string.Join('\n', problems))
{
    public IReadOnlyList<string> Problems { get; } = problems;
}
