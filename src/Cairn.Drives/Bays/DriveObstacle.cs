using Cairn.Primitives.Remedies;

namespace Cairn.Drives.Bays;

/// <summary>The reason why a drive cannot return to service by itself.</summary>
/// <param name="Cause">Complete sentences for the operator.</param>
/// <param name="Remedy">The advised command, if any.</param>
public sealed record DriveObstacle(string Cause, Remedy? Remedy = null)
{
    public string Message => Remedy is null ? Cause : $"{Cause} {Remedy.Describe()}";
}
