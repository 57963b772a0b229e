using System.Security.Cryptography;
using System.Text.Json;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>The container image as container engines see it.</summary>
/// <remarks>
/// Method: what an engine checks is checked: every blob has the digest that it is named by, and the layer unpacked the one in the
/// configuration. Engines that read only Docker's own format must find the same image.
/// </remarks>
internal static class ImageArchive
{
    /// <summary>Unpacks its files into a folder, with their owners.</summary>
    public static async Task UnpackAsync(string archive, string root)
    {
        using var folder = new ScratchFolder();
        ForeignProgram tar = new("/usr/bin/tar", folder.Location, new Dictionary<string, string>());
        await tar.CallAsync("-xf", archive);
        foreach (string blob in Directory.EnumerateFiles(folder.Combine("blobs", "sha256")))
        {
            Assert.Equal(Path.GetFileName(blob), await HashAsync(blob));
        }

        JsonElement index = await ReadJsonAsync(folder.Combine("index.json"));
        JsonElement manifest = await ReadJsonAsync(BlobOf(index.GetProperty("manifests")[0]));
        JsonElement layer = Assert.Single(manifest.GetProperty("layers").EnumerateArray());
        string configuration = BlobOf(manifest.GetProperty("config"));
        JsonElement docker = (await ReadJsonAsync(folder.Combine("manifest.json")))[0];
        Assert.Equal(configuration, folder.Combine(docker.GetProperty("Config").GetString()!));
        Assert.Equal(BlobOf(layer), folder.Combine(docker.GetProperty("Layers")[0].GetString()!));

        string files = folder.Combine("layer.tar");
        await new ForeignProgram("/bin/sh", folder.Location, new Dictionary<string, string>())
            .CallAsync("-c", "gunzip <\"$1\" >\"$2\"", "sh", BlobOf(layer), files);
        JsonElement described = await ReadJsonAsync(configuration);
        Assert.Equal($"sha256:{await HashAsync(files)}", described.GetProperty("rootfs").GetProperty("diff_ids")[0].GetString());
        await tar.CallAsync("-C", root, "--preserve-permissions", "--numeric-owner", "-xf", files);

        string BlobOf(JsonElement descriptor)
        {
            string file = folder.Combine("blobs", "sha256", descriptor.GetProperty("digest").GetString()!["sha256:".Length..]);
            Assert.Equal(descriptor.GetProperty("size").GetInt64(), new FileInfo(file).Length);
            return file;
        }
    }

    private static async Task<string> HashAsync(string file)
    {
        await using FileStream content = File.OpenRead(file);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(content, TestContext.Current.CancellationToken));
    }

    private static async Task<JsonElement> ReadJsonAsync(string file)
    {
        await using FileStream content = File.OpenRead(file);
        using JsonDocument document = await JsonDocument.ParseAsync(content, default, TestContext.Current.CancellationToken);
        return document.RootElement.Clone();
    }
}
