// Copies the named assemblies from the folder of LIBRARY, with all the assemblies there that they need.
// Usage: dotnet run --file bundle.cs -- LIBRARY OUTPUT NAME...
// A third-party assembly gets a new name, so that an application can load any version of the original beside it.
#:sdk Microsoft.NET.Sdk.Web
#:package Mono.Cecil@0.11.6
#:property NuGetAudit=false
using System.Runtime.InteropServices;
using Mono.Cecil;
using AssemblyName = System.Reflection.AssemblyName;

// eng/notices/write.awk knows this prefix too.
const string Prefix = "Cairn.Bundled.";

string source = Path.GetDirectoryName(Path.GetFullPath(args[0]))!;
string output = Directory.CreateDirectory(args[1]).FullName;
using (ModuleDefinition library = ModuleDefinition.ReadModule(args[0]))
{
    if (library.AssemblyReferences.FirstOrDefault(reference => IsThirdParty(reference.Name)) is { } used)
    {
        Console.Error.WriteLine($"error: {library.Name} is packed unchanged, so it must not use {used.Name} itself.");
        return 1;
    }
}

// Cecil resolves the enums of constants and attributes, also while it writes, when references have their new names.
using DefaultAssemblyResolver resolver = new();
resolver.AddSearchDirectory(source);
resolver.ResolveFailure += (_, reference) => AssemblyDefinition.ReadAssembly(
    PathOf(reference.Name.Replace(Prefix, "")), new ReaderParameters { AssemblyResolver = resolver });

List<string> names = [.. args[2..]];
for (int index = 0; index < names.Count; index++)
{
    names = [.. names.Union(Copy(names[index]))];
}

return 0;

string PathOf(string name) => Path.Combine(source, name + ".dll");

static string RuntimePathOf(string name) => Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), name + ".dll");

bool IsThirdParty(string name) =>
    !name.StartsWith("Cairn.", StringComparison.Ordinal) && File.Exists(PathOf(name)) && !ReplacesRuntime(name);

// The framework's own signatures use the types of such an assembly, so a renamed copy would not fit them. The only
// one is DiagnosticSource, whose newer version only the OTLP export needs. A test server never exports.
bool ReplacesRuntime(string name) => File.Exists(PathOf(name)) && File.Exists(RuntimePathOf(name));

// Returns the third-party assemblies that this one needs.
string[] Copy(string name)
{
    bool isOwn = !IsThirdParty(name);

    // Immediate reading decodes the arguments of attributes, so that the types in them follow the renaming.
    using AssemblyDefinition assembly = AssemblyDefinition.ReadAssembly(
        PathOf(name), new ReaderParameters(ReadingMode.Immediate) { AssemblyResolver = resolver, ReadSymbols = isOwn });
    AssemblyNameReference[] references = [.. assembly.MainModule.AssemblyReferences.Where(to => IsThirdParty(to.Name))];
    string[] needed = Array.ConvertAll(references, reference => reference.Name);
    AssemblyNameReference[] newer = [.. assembly.MainModule.AssemblyReferences.Where(to => ReplacesRuntime(to.Name))];
    if (isOwn && needed.Length == 0 && newer.Length == 0)
    {
        File.Copy(PathOf(name), Path.Combine(output, name + ".dll"));
        return [];
    }

    Array.ForEach(references, Rename);
    Array.ForEach(newer, to => to.Version = AssemblyName.GetAssemblyName(RuntimePathOf(to.Name)).Version);
    if (!isOwn)
    {
        Rename(assembly.Name);
        assembly.MainModule.Name = assembly.Name.Name + ".dll";
        assembly.MainModule.Attributes &= ~ModuleAttributes.StrongNameSigned;
        RenameFriends(assembly);
    }

    assembly.Write(
        Path.Combine(output, assembly.MainModule.Name),
        new WriterParameters { WriteSymbols = isOwn, DeterministicMvid = true });
    return needed;
}

static void Rename(AssemblyNameReference assembly)
{
    assembly.Name = Prefix + assembly.Name;
    assembly.PublicKey = [];
}

static void RenameFriends(AssemblyDefinition assembly)
{
    foreach (CustomAttribute attribute in assembly.CustomAttributes)
    {
        if (attribute.AttributeType.Name == "InternalsVisibleToAttribute")
        {
            CustomAttributeArgument friend = attribute.ConstructorArguments[0];
            attribute.ConstructorArguments[0] = new(friend.Type, Prefix + ((string)friend.Value).Split(',')[0]);
        }
    }
}
