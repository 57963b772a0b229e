using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Cli.Credentials;

namespace Cairn.Cli.Mc;

/// <summary>The aliases in the MC_HOST_ variables and in config.json, which has the format of MinIO's client.</summary>
/// <remarks>
/// Invariants: reading creates nothing, so a health check works on a read-only file system.
/// Concurrency: the file is replaced as a whole. If two commands change it at once, the later one wins.
/// </remarks>
internal sealed class AliasStore(string? chosenFolder, Func<string, string?> environment)
{
    public const string VariablePrefix = "MC_HOST_";

    private readonly ConfigFolder _folder = new(chosenFolder, environment);

    /// <summary>The stored and the built-in aliases.</summary>
    public IEnumerable<string> Names =>
        Entries.Select(entry => entry.Key).Union(BuiltInAliases.Names).Where(name => Find(name) is not null);

    private JsonObject Entries => field ??= Read();

    public ServerAlias? Find(string name)
    {
        if (environment(VariablePrefix + name) is { Length: > 0 } value)
        {
            return ServerAlias.FromVariable(value);
        }

        return Entries[name] is JsonObject entry ? ServerAlias.FromJson(entry) : BuiltInAliases.Find(name, environment);
    }

    public ServerAlias Get(string name) => Find(name) ?? throw new UsageException(
        $"There is no alias `{name}`. Define it with 'mc alias set', or in the variable {VariablePrefix}{name}.");

    public void Put(string name, ServerAlias alias)
    {
        Entries[name] = alias.ToJson();
        Write();
    }

    public void Remove(string name)
    {
        Entries.Remove(name);
        Write();
    }

    /// <returns>The authorities in certs/CAs and those of the system, or null if there is no such folder.</returns>
    public X509Certificate2Collection? ReadAuthorities()
    {
        string folder = Path.Join(_folder.Preferred, "certs", "CAs");
        if (!Directory.Exists(folder))
        {
            return null;
        }

        using X509Store system = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        X509Certificate2Collection authorities = system.Certificates;
        try
        {
            Array.ForEach(Directory.GetFiles(folder), authorities.ImportFromPemFile);
        }
        catch (CryptographicException failure)
        {
            throw new IOException($"A certificate in {folder} cannot be read: {failure.Message}");
        }

        return authorities;
    }

    private JsonObject Read()
    {
        if (_folder.FindFile() is not { } path)
        {
            return [];
        }

        try
        {
            // Before version 10 of the file, the aliases were called hosts.
            var document = JsonNode.Parse(File.ReadAllText(path), null, new() { AllowDuplicateProperties = false });
            if (document is JsonObject root && (root["aliases"] ?? root["hosts"]) is JsonObject entries)
            {
                return entries;
            }
        }
        catch (JsonException)
        {
            // The parser's message may quote a secret, so the one below replaces it.
        }

        throw new IOException($"{path} is not a JSON file with aliases. Correct or remove the file.");
    }

    private void Write()
    {
        string path = _folder.PrepareFile();
        string draft = $"{path}.{Guid.NewGuid():N}";
        JsonObject root = new() { ["version"] = "10", ["aliases"] = Entries.DeepClone() };
        using FileStream file = PrivateFile.Open(draft, FileMode.CreateNew);
        try
        {
            file.Write(Encoding.UTF8.GetBytes($"{root}\n"));
            file.Flush(flushToDisk: true);
            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
