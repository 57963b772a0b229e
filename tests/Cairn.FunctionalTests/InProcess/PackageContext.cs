using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Xml.Linq;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Loads fresh copies of the assemblies of Cairn.Testing, and refuses native libraries.</summary>
internal sealed class PackageContext : AssemblyLoadContext
{
    public static string ProjectFolder => GetProjectFolder();

    public static IEnumerable<string> BundledAssemblies => XDocument.Load(Path.Combine(ProjectFolder, "Server.props"))
        .Descendants("ProjectReference")
        .Select(item => Path.GetFileNameWithoutExtension(item.Attribute("Include")!.Value))
        .Append("Cairn.Testing");

    public ConcurrentQueue<string> RefusedLibraries { get; } = [];

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string path = Path.Combine(AppContext.BaseDirectory, assemblyName.Name + ".dll");

        // The assemblies of the runtime are not in the output folder.
        return File.Exists(path) ? LoadFromAssemblyPath(path) : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName)
    {
        RefusedLibraries.Enqueue(unmanagedDllName);
        throw new DllNotFoundException(unmanagedDllName);
    }

    private static string GetProjectFolder([CallerFilePath] string source = "") =>
        Path.GetFullPath("../../../src/Cairn.Testing", Path.GetDirectoryName(source)!);
}
