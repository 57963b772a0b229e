// Removes from a published, self-contained folder what Cairn never loads. Usage: dotnet run --file shrink.cs -- FOLDER
// That is: the runtime's libraries for debuggers and its optional garbage collectors, the framework's assemblies that no other
// assembly leads to, and the symbol tables of native libraries. The assemblies of Cairn and of NuGet packages all stay, but the
// large ones that few installations use are compressed; Cairn.Server's CompressedAssemblies loads those.
using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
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

Regex optional = new("createdump|mscordaccore|mscordbi|clrgc|coreclrtraceptprovider|DiaSymReader|aspnetcorev2_inprocess");
foreach (JsonNode pack in runtimePacks)
{
    Remove(pack["runtime"], file => !reached.Contains(Path.GetFileNameWithoutExtension(file)));
    Remove(pack["native"], optional.IsMatch);
}

// Only the operator, and the delivery of events to these servers, load these.
foreach (string name in (string[])["KubernetesClient", "NATS.Client.Core", "Npgsql", "RabbitMQ.Client", "StackExchange.Redis"])
{
    Compress(Path.Combine(folder, name + ".dll"));
    JsonNode package = libraries.Single(library => library.Key.StartsWith(name + "/", StringComparison.Ordinal)).Value!;
    Remove(package["runtime"], file => Path.GetFileName(file) == name + ".dll");
}

File.WriteAllText(manifestPath, manifest.ToString());
foreach (string library in Directory.GetFiles(folder, "*.so"))
{
    StripSymbols(library);
}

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

static void Compress(string path)
{
    // The highest quality, 11, would take ten times as long.
    using BrotliStream output = new(File.Create(path + ".br"), new BrotliCompressionOptions { Quality = 9 });
    output.Write(File.ReadAllBytes(path));
}

// Does what strip(1) does, which the SDK lacks and which handles only its own processor. The dynamic linker reads another table.
// Linkers end a file with the symbols, their names, the sections' names and the section headers; any other file stays as it is.
// See elf(5) for the offsets, which are those of 64-bit, little-endian files.
static void StripSymbols(string path)
{
    const int HeaderBytes = 64, SymbolTable = 2;
    byte[] file = File.ReadAllBytes(path);
    int headers = (int)BitConverter.ToInt64(file, 0x28);
    int count = BitConverter.ToUInt16(file, 0x3C);
    int Header(int section) => headers + (section * HeaderBytes);
    int Start(int section) => (int)BitConverter.ToInt64(file, Header(section) + 0x18);
    int symbols = count - 3;
    int names = count - 1;
    if (symbols < 1
        || BitConverter.ToInt32(file, Header(symbols) + 4) != SymbolTable
        || BitConverter.ToUInt16(file, 0x3E) != names
        || Enumerable.Range(0, symbols).Any(section => Start(section) > Start(symbols)))
    {
        return;
    }

    int end = Start(symbols);
    byte[] nameTable = file.AsSpan(Start(names), (int)BitConverter.ToInt64(file, Header(names) + 0x20)).ToArray();
    byte[] padding = new byte[-(end + nameTable.Length) & 7];
    MemoryMarshal.Write(file.AsSpan(Header(names) + 0x18), (long)end);
    MemoryMarshal.Write(file.AsSpan(0x28), (long)(end + nameTable.Length + padding.Length));
    MemoryMarshal.Write(file.AsSpan(0x3C), (ushort)(symbols + 1));
    MemoryMarshal.Write(file.AsSpan(0x3E), (ushort)symbols);
    byte[] keptHeaders = [.. file[Header(0)..Header(symbols)], .. file[Header(names)..Header(count)]];
    File.WriteAllBytes(path, [.. file.AsSpan(0, end), .. nameTable, .. padding, .. keptHeaders]);
}
