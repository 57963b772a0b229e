using System.Reflection;

namespace Cairn.Hosting;

/// <summary>The version of this build.</summary>
public static class ProgramVersion
{
    /// <summary>Without the commit it was built from.</summary>
    public static string Text { get; } = typeof(ProgramVersion).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
