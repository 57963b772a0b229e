// Packs a folder, with its name, into a ZIP archive. The same files give the same archive.
// Usage: dotnet run --file zip.cs -- FOLDER OUTPUT
using System.IO.Compression;

string parent = Path.GetDirectoryName(Path.GetFullPath(args[0]))!;
using ZipArchive archive = ZipFile.Open(args[1], ZipArchiveMode.Create);
foreach (string file in Directory.GetFiles(args[0], "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
{
    archive.CreateEntryFromFile(file, Path.GetRelativePath(parent, file));
}
