using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Cairn.SystemTests.Installation;

/// <summary>The types that the assemblies of a folder define, forward and use.</summary>
internal sealed class AssemblyFolder
{
    private readonly HashSet<(string Assembly, string Type)> _defined = [];
    private readonly Dictionary<(string Assembly, string Type), string> _forwarded = [];
    private readonly List<(string User, string Assembly, string Type)> _used = [];

    public AssemblyFolder(string folder)
    {
        foreach (string file in Directory.EnumerateFiles(folder, "*.dll"))
        {
            using PEReader image = new(File.OpenRead(file));
            if (image.HasMetadata)
            {
                Add(Path.GetFileNameWithoutExtension(file), image.GetMetadataReader());
            }
        }
    }

    public int UseCount => _used.Count;

    /// <summary>Describes each use of a type that the runtime would not find in the folder.</summary>
    public IEnumerable<string> FindMissingTypes() =>
        _used.Where(use => !Has(use.Assembly, use.Type)).Select(use => $"{use.User} uses {use.Type} of {use.Assembly}");

    private bool Has(string assembly, string type) =>
        _defined.Contains((assembly, type))
        || (_forwarded.TryGetValue((assembly, type), out string? target) && Has(target, type));

    private void Add(string assembly, MetadataReader reader)
    {
        string FullName(StringHandle space, StringHandle name) => $"{reader.GetString(space)}.{reader.GetString(name)}";
        string NameOf(EntityHandle other) => reader.GetString(reader.GetAssemblyReference((AssemblyReferenceHandle)other).Name);

        foreach (TypeDefinition type in reader.TypeDefinitions.Select(reader.GetTypeDefinition))
        {
            _defined.Add((assembly, FullName(type.Namespace, type.Name)));
        }

        foreach (ExportedType type in reader.ExportedTypes.Select(reader.GetExportedType).Where(type => type.IsForwarder))
        {
            _forwarded[(assembly, FullName(type.Namespace, type.Name))] = NameOf(type.Implementation);
        }

        _used.AddRange(
            from type in reader.TypeReferences.Select(reader.GetTypeReference)
            where type.ResolutionScope.Kind == HandleKind.AssemblyReference
            select (assembly, NameOf(type.ResolutionScope), FullName(type.Namespace, type.Name)));
    }
}
