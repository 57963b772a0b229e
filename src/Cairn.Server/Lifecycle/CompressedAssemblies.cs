using System.IO.Compression;
using System.Reflection;
using System.Runtime.Loader;

namespace Cairn.Server.Lifecycle;

/// <summary>Loads the assemblies that a shipped build stores compressed, because they are large and few installations use them.</summary>
/// <remarks>See: eng/packaging/shrink.cs, which chooses and compresses them. A development build has none.</remarks>
internal static class CompressedAssemblies
{
    /// <summary>Lets the runtime ask here for each assembly that it does not find itself.</summary>
    public static void Enable() => AssemblyLoadContext.Default.Resolving += Load;

    // If two threads load the same assembly at once, the runtime gives both the first copy.
    private static Assembly? Load(AssemblyLoadContext context, AssemblyName name)
    {
        string path = Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll.br");
        if (!File.Exists(path))
        {
            return null;
        }

        using BrotliStream compressed = new(File.OpenRead(path), CompressionMode.Decompress);
        using MemoryStream image = new();
        compressed.CopyTo(image);
        image.Position = 0;
        return context.LoadFromStream(image);
    }
}
