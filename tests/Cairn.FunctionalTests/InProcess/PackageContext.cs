using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Xml.Linq;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Loads fresh copies of the assemblies of Cairn.Testing, and refuses native libraries and what the package omits.</summary>
internal sealed class PackageContext : AssemblyLoadContext
{
    private static readonly string[] IndirectDependencies =
    [
        "AWSSDK.Core", "Konscious.Security.Cryptography.Blake2", "Microsoft.Bcl.Cryptography", "Microsoft.IdentityModel.Abstractions",
        "Microsoft.IdentityModel.Logging", "Microsoft.IdentityModel.Protocols", "Microsoft.IdentityModel.Tokens",
    ];

    private readonly string[] _available = [.. BundledAssemblies, .. ReadItems("PackageReference"), .. IndirectDependencies];

    public static string ProjectFolder => GetProjectFolder();

    public static IEnumerable<string> BundledAssemblies =>
        ReadItems("ProjectReference").Select(path => Path.GetFileNameWithoutExtension(path)).Append("Cairn.Testing");

    public ConcurrentQueue<string> RefusedLibraries { get; } = [];

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string path = Path.Combine(AppContext.BaseDirectory, assemblyName.Name + ".dll");
        if (_available.Contains(assemblyName.Name))
        {
            return LoadFromAssemblyPath(path);
        }

        // The assemblies of the runtime are not in the output folder.
        return File.Exists(path) ? throw new FileNotFoundException($"The package does not include {assemblyName.Name}.") : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName)
    {
        RefusedLibraries.Enqueue(unmanagedDllName);
        throw new DllNotFoundException(unmanagedDllName);
    }

    private static IEnumerable<string> ReadItems(string kind) => XDocument.Load(Path.Combine(ProjectFolder, "Cairn.Testing.csproj"))
        .Descendants(kind).Select(item => item.Attribute("Include")!.Value);

    private static string GetProjectFolder([CallerFilePath] string source = "") =>
        Path.GetFullPath("../../../src/Cairn.Testing", Path.GetDirectoryName(source)!);
}
