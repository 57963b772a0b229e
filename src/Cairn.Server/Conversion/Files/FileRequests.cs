using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;

namespace Cairn.Server.Conversion.Files;

/// <summary>Serves the requests of <see cref="ClusterFiles"/> from this node's drives.</summary>
/// <remarks>Concurrency: any caller. The calls block while they read. See: docs/formats/wire.md.</remarks>
internal sealed class FileRequests(IEnumerable<DriveRoot> roots)
{
    /// <summary>A quarter of the largest frame.</summary>
    public const int MaxReadBytes = 4 << 20;

    /// <summary>So many names of the maximum length still fit into a frame.</summary>
    public const int EntriesPerPage = 20_000;

    private readonly Dictionary<string, ConfinedDrive> _drives = roots.ToDictionary(root => root.Location, root => new ConfinedDrive(root));

    /// <exception cref="UnauthorizedAccessException">The request is for anything but MinIO's files on this node.</exception>
    /// <exception cref="IOException">The file or folder cannot be read.</exception>
    public void Serve(ConversionCall call, ref ByteReader request, ref ByteWriter response)
    {
        string location = request.Text();
        if (!_drives.TryGetValue(location, out ConfinedDrive? drive))
        {
            throw new UnauthorizedAccessException($"{location} is not a drive of this node.");
        }

        switch (call)
        {
            case ConversionCall.Stat:
                response.Byte((byte)drive.Stat(request.Text()));
                break;
            case ConversionCall.List:
                // The folder does not change during a conversion, so every request sees its entries in the same order.
                FolderSnapshot.WriteEntries(ref response, [.. drive.List(request.Text()).Skip(request.Number32()).Take(EntriesPerPage)]);
                break;
            case ConversionCall.Read:
                drive.Read(request.Text(), request.Number(), (int)request.Number64(MaxReadBytes)).Write(ref response);
                break;
            case ConversionCall.ReadFolders:
                WriteSnapshots(drive, ref request, ref response);
                break;
            default:
                throw new MessageFormatException($"The operation {call} does not concern files.");
        }
    }

    private static void WriteSnapshots(ConfinedDrive drive, ref ByteReader request, ref ByteWriter response)
    {
        int remainingBytes = (int)request.Number64(MaxReadBytes);
        Stack<string> folders = [];
        while (remainingBytes > 0 && (folders.Count > 0 || !request.IsAtEnd))
        {
            bool isRequested = folders.Count == 0;
            if (drive.FindSnapshot(isRequested ? request.Text() : folders.Pop()) is not { } snapshot)
            {
                continue;
            }

            snapshot.Write(ref response);
            remainingBytes -= snapshot.SizeBytes;

            // A listing also visits the folders with the shards of an object.
            if (isRequested && snapshot is { Metadata: not null, Entries: { } entries })
            {
                foreach (string name in entries.Where(entry => entry.IsFolder).Select(entry => entry.Name))
                {
                    folders.Push($"{snapshot.Path}/{name}");
                }
            }
        }
    }
}
