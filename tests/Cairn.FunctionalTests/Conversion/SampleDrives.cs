using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Amazon.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Server.Commands;
using Cairn.Server.Composition;
using Cairn.Server.Conversion;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Conversion;

/// <summary>Six drives that a real MinIO wrote. The bucket "plain" has the keys "N%3/N" with N bytes each, for N below 20.</summary>
internal sealed class SampleDrives : ILoggerFactory, ILogger
{
    private const string AllDrives = "d{1...6}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-conversion-");
    private readonly ConcurrentQueue<string> _log = [];

    public SampleDrives()
    {
        using GZipStream archive = new(File.OpenRead(Path.Join(AppContext.BaseDirectory, "pools.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder.FullName, overwriteFiles: false);
    }

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public Dictionary<string, string> Variables { get; } = new()
    {
        ["CAIRN_ADDRESS"] = "127.0.0.1:0",
        ["CAIRN_CONSOLE_ADDRESS"] = "off",
        ["MINIO_ROOT_USER"] = S3Server.AccessKey,
        ["MINIO_ROOT_PASSWORD"] = S3Server.SecretKey,
        ["MINIO_KMS_SECRET_KEY"] = "first:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
    };

    /// <summary>The log of the latest start.</summary>
    public string Messages => string.Join('\n', _log);

    /// <summary>An action that runs inside the node whenever it logs the text.</summary>
    public (string Text, Action Run)? Trigger { get; set; }

    public string At(string path) => Path.Join(_folder.FullName, path);

    /// <summary>Does everything that cairn server does before it starts the node that serves clients.</summary>
    public Task<ServerModel> PrepareAsync(string mode) => PrepareUntilAsync(mode, Token);

    public async Task InterruptAsync(string mode, string text)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Trigger = (text, stop.Cancel);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => PrepareUntilAsync(mode, stop.Token));
        Trigger = null;
    }

    public async Task AssertStartRefusedAsync(string mode, string reason) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<NodeStartException>(() => PrepareAsync(mode))).Message, StringComparison.Ordinal);

    /// <summary>Starts a node with all drives online, optionally deletes a key, and counts the keys.</summary>
    public async Task<int> ServeAsync(string mode, string? keyToDelete = null)
    {
        ServerModel model = await PrepareAsync(mode);
        await using Node node = await Node.StartAsync(model, model.RootCredential!, this, Token);
        Assert.All(node.Drives.Bays, bay => Assert.NotNull(bay.Drive));
        using AmazonS3Client client = S3Server.CreateClient(new Uri(node.Addresses.First()));
        if (keyToDelete is not null)
        {
            await client.DeleteObjectAsync("plain", keyToDelete, Token);
        }

        return (await client.ListObjectsAsync("plain", Token)).S3Objects.Count;
    }

    public Task<int> RemoveAsync(bool isConfirmed, string drives = AllDrives) =>
        RemoveMinioCommand.RunAsync([At(drives)], isConfirmed, TextWriter.Null, TextWriter.Null, Token);

    public async Task AssertRemovalRefusedAsync(string reason, string drives = AllDrives)
    {
        string[] before = HashMinioFiles();
        await using StringWriter errors = new();
        Assert.NotEqual(0, await RemoveMinioCommand.RunAsync([At(drives)], removes: true, TextWriter.Null, errors, Token));
        Assert.Contains(reason, errors.ToString(), StringComparison.Ordinal);
        Assert.Equal(before, HashMinioFiles());
    }

    /// <summary>Lists the files on the drives outside Cairn's folders, with their hashes.</summary>
    public string[] HashMinioFiles() =>
    [
        .. from drive in _folder.GetDirectories()
           from path in Directory.GetFiles(drive.FullName, "*", SearchOption.AllDirectories)
           where !path.Contains("/.cairn/", StringComparison.Ordinal)
           orderby path
           select $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}",
    ];

    public void Write(string path, string text = "")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(path))!);
        File.WriteAllText(At(path), text);
    }

    public void DeleteEverywhere(string folder)
    {
        foreach (string path in _folder.GetDirectories().Select(drive => Path.Join(drive.FullName, folder)).Where(Directory.Exists))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    void ILogger.Log<TState>(LogLevel level, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> format)
    {
        string message = format(state, exception);
        _log.Enqueue(message);
        if (Trigger is { } trigger && message.Contains(trigger.Text, StringComparison.Ordinal))
        {
            trigger.Run();
        }
    }

    private Task<ServerModel> PrepareUntilAsync(string mode, CancellationToken stop)
    {
        _log.Clear();
        Variables["CAIRN_CONVERT_MINIO"] = mode;
        var options = ServerOptions.Read([At(AllDrives)], _ => null, Variables.GetValueOrDefault, Variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        return InPlaceStart.PrepareAsync(model!, this, stop);
    }
}
