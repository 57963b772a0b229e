using System.Runtime.InteropServices;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Installation;

namespace Cairn.SystemTests.Releases;

/// <summary>The arm64 server that an x64 machine builds works, and both processors share one format on the drives.</summary>
/// <remarks>
/// Method: the two servers take turns on the same drives, the arm64 one under qemu-user. Each first reads what the other wrote.
/// Not checked: arm64's weaker memory ordering and larger pages, which the emulator does not reproduce, and SQL, because an
/// emulated process cannot start a worker unless the kernel is set up for arm64 executables.
/// </remarks>
[Trait("suite", "release")]
[Collection(PackagesGroup.Name)]
public sealed class Arm64Tests(BuiltPackages built)
{
    private const string Emulator = "/usr/bin/qemu-aarch64-static";
    private const string Arm64Libraries = "/usr/aarch64-linux-gnu";
    private const string Bucket = "bucket";
    private const int PartBytes = 5 << 20;

    private static readonly (string Name, int Size, bool IsEncrypted)[] Objects =
    [
        ("small", 700, false),
        ("large", (4 << 20) + 1, false),
        ("multipart", PartBytes + 70_001, false),
        ("small-encrypted", 700, true),
        ("multipart-encrypted", PartBytes + 70_001, true),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Servers_for_arm64_and_x64_read_the_drives_that_the_other_wrote()
    {
        Assert.True(RuntimeInformation.OSArchitecture == Architecture.X64, "This test needs an x64 machine.");
        ForeignProgram.Require(Emulator);
        ForeignProgram.Require(Arm64Libraries);
        await BuiltPackages.CallAsync("\"$1/build.sh\" --arch arm64 folder", built.Clone);
        // Without a limit, the garbage collector reserves 256 GiB of addresses, and the emulator keeps a record for each page.
        string[] arm64 =
        [
            Emulator, "-L", Arm64Libraries, "-E", "DOTNET_GCHeapHardLimit=0x40000000",
            Path.Combine(built.Clone, "artifacts", "cairn-linux-arm64", "cairn"),
        ];
        string[] x64 = [Path.Combine(built.Folder, "cairn")];
        using ScratchFolder store = new();

        await ServeAsync(arm64, store, async client =>
        {
            await client.PutBucketAsync(Bucket, Token);
            await WriteAsync(client, "arm64");
        });
        await ServeAsync(x64, store, async client =>
        {
            await CheckAsync(client, "arm64");
            await WriteAsync(client, "x64");
        });
        await ServeAsync(arm64, store, client => CheckAsync(client, "x64"));

        // Without one drive, a read has to decode the parity that the other processor computed.
        Directory.Delete(store.Combine("drive1"), recursive: true);
        store.CreateFolder("drive1");
        await ServeAsync(x64, store, client => CheckAsync(client, "arm64"));
    }

    private static async Task ServeAsync(string[] cairn, ScratchFolder store, Func<AmazonS3Client, Task> session)
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions
        {
            Launcher = ["/usr/bin/env", "--chdir", store.Location],
            Command = [.. cairn, "server", "drive{1...4}"],
            DriveCount = 0,
        });
        await node.StartAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await session(client);
        Assert.Equal(0, await node.StopAsync());
    }

    private static async Task WriteAsync(AmazonS3Client client, string writer)
    {
        using TransferUtility transfer = new(client, new TransferUtilityConfig { MinSizeBeforePartUpload = PartBytes });
        foreach ((string name, int size, bool isEncrypted) in Objects)
        {
            TransferUtilityUploadRequest upload = new()
            {
                BucketName = Bucket,
                Key = $"{writer}/{name}",
                InputStream = new MemoryStream(ContentOf(writer, size)),
                PartSize = PartBytes,
                ServerSideEncryptionMethod = isEncrypted ? ServerSideEncryptionMethod.AES256 : null,
            };
            await transfer.UploadAsync(upload, Token);
        }
    }

    private static async Task CheckAsync(AmazonS3Client client, string writer)
    {
        foreach ((string name, int size, bool isEncrypted) in Objects)
        {
            using GetObjectResponse response = await client.GetObjectAsync(Bucket, $"{writer}/{name}", Token);
            using MemoryStream content = new();
            await response.ResponseStream.CopyToAsync(content, Token);
            Assert.Equal(Payload.Hash(ContentOf(writer, size)), Payload.Hash(content.ToArray()));
            Assert.Equal(isEncrypted, response.ServerSideEncryptionMethod == ServerSideEncryptionMethod.AES256);
            Assert.Equal(size > PartBytes, response.ETag.EndsWith("-2\"", StringComparison.Ordinal));
        }
    }

    private static byte[] ContentOf(string writer, int size) => Payload.Create(writer.Length, size);
}
