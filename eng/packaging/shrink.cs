// Removes from a published, self-contained folder what Cairn never loads. Usage: dotnet run --file shrink.cs -- FOLDER
// That is the runtime's optional garbage collectors and tracing, and the framework's assemblies that no other assembly
// leads to. The symbols of native libraries and the runtime's libraries for debuggers stay, because crash dumps need them.
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

string folder = args[0];
string manifestPath = Path.Combine(folder, "cairn.deps.json");
JsonNode manifest = JsonNode.Parse(File.ReadAllText(manifestPath))!;
JsonObject libraries = manifest["targets"]![(string)manifest["runtimeTarget"]!["name"]!]!.AsObject();
JsonNode[] runtimePacks =
[
    .. libraries
        .Where(library => library.Key.StartsWith("runtimepack.", StringComparison.Ordinal))
        .Select(library => library.Value!),
];

Dictionary<string, PEReader> assemblies = Directory.GetFiles(folder, "*.dll")
    .Select(path => (Name: Path.GetFileNameWithoutExtension(path), Image: new PEReader([.. File.ReadAllBytes(path)])))
    .Where(file => file.Image.HasMetadata)
    .ToDictionary(file => file.Name, file => file.Image);
Dictionary<(string Assembly, string Type), string> forwards = ReadForwards();

// Each assembly that is reached is read once, for the assemblies that it leads to.
HashSet<string> reached = [];
Queue<string> unread = [];
HashSet<string> framework = [.. runtimePacks.SelectMany(pack => pack["runtime"]!.AsObject()).Select(file => file.Key)];
foreach (string name in assemblies.Keys.Where(name => !framework.Contains(name + ".dll")))
{
    Reach(name, "");
}

while (unread.TryDequeue(out string? name))
{
    FollowTypeReferences(assemblies[name].GetMetadataReader());
    FollowNamesInText(assemblies[name].GetMetadataReader());
}

Regex optional = new("clrgc|coreclrtraceptprovider|DiaSymReader|aspnetcorev2_inprocess");
foreach (JsonNode pack in runtimePacks)
{
    Remove(pack["runtime"], file => !reached.Contains(Path.GetFileNameWithoutExtension(file)));
    Remove(pack["native"], optional.IsMatch);
}

File.WriteAllText(manifestPath, manifest.ToString());

Dictionary<(string, string), string> ReadForwards()
{
    Dictionary<(string, string), string> found = [];
    foreach ((string name, PEReader image) in assemblies)
    {
        MetadataReader reader = image.GetMetadataReader();
        foreach (ExportedType type in reader.ExportedTypes.Select(reader.GetExportedType).Where(type => type.IsForwarder))
        {
            found[(name, $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}")] = NameOf(reader, type.Implementation);
        }
    }

    return found;
}

// A facade such as netstandard.dll refers to most of the framework, so only the forward of the type in question is followed.
void Reach(string assembly, string type)
{
    if (assemblies.ContainsKey(assembly) && reached.Add(assembly))
    {
        unread.Enqueue(assembly);
    }

    if (forwards.TryGetValue((assembly, type), out string? target))
    {
        Reach(target, type);
    }
}

void FollowTypeReferences(MetadataReader reader)
{
    foreach (TypeReference type in reader.TypeReferences.Select(reader.GetTypeReference))
    {
        if (type.ResolutionScope.Kind == HandleKind.AssemblyReference)
        {
            Reach(NameOf(reader, type.ResolutionScope), $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}");
        }
    }
}

// Reflection names its target in a string literal or in an attribute's argument, as "Assembly" or as "Type, Assembly".
void FollowNamesInText(MetadataReader reader)
{
    List<string> texts = [];
    if (reader.GetHeapSize(HeapIndex.UserString) > 1)
    {
        for (UserStringHandle text = MetadataTokens.UserStringHandle(1); !text.IsNil; text = reader.GetNextHandle(text))
        {
            texts.Add(reader.GetUserString(text));
            Reach(texts[^1], "");
        }
    }

    texts.AddRange(reader.CustomAttributes
        .Select(attribute => reader.GetCustomAttribute(attribute).Value)
        .Distinct()
        .Select(value => Encoding.Latin1.GetString(reader.GetBlobBytes(value))));
    const string QualifiedName = @"(?:((?:System|Microsoft)[\w.`]+)[\w+`]*)?, ?(?=([a-zA-Z0-9.]+))";
    foreach (Match name in texts.SelectMany(text => Regex.Matches(text, QualifiedName)))
    {
        Reach(name.Groups[2].Value, name.Groups[1].Value);
    }
}

static string NameOf(MetadataReader reader, EntityHandle assembly) =>
    reader.GetString(reader.GetAssemblyReference((AssemblyReferenceHandle)assembly).Name);

void Remove(JsonNode? files, Func<string, bool> isUnused)
{
    foreach (string file in files?.AsObject().Select(entry => entry.Key).Where(isUnused).ToArray() ?? [])
    {
        File.Delete(Path.Combine(folder, Path.GetFileName(file)));
        files!.AsObject().Remove(file);
    }
}
