using System.Text.Json;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>Encodes and decodes format.json.</summary>
internal static class DriveFormatCodec
{
    /// <summary>Completes a clause about a format that could not be restored.</summary>
    public const string LostAdvice = "and has no intact copy; start the node with all of its drives, restore the file from a "
        + "backup, or read the drive with 'cairn salvage'";

    public static byte[] Encode(DriveFormat format)
    {
        DriveFormatDocument document = new()
        {
            Version = format.Version,
            Deployment = format.Deployment.ToString(),
            Drive = format.Drive.ToString(),
            Drives = [.. format.Drives.Select(drive => drive.ToString())],
            Epoch = format.Epoch,
        };
        return [.. JsonSerializer.SerializeToUtf8Bytes(document, DriveFormatJson.Default.DriveFormatDocument), (byte)'\n'];
    }

    /// <summary>Chooses between the two files of a format, and returns null if there is none.</summary>
    /// <param name="copies">The files. The checked copy applies, unless it comes from another drive.</param>
    /// <param name="witness">The drive that another document in the folder belongs to, if that is known.</param>
    /// <exception cref="DriveIoException">NewerFormat, or Corrupt if the chosen file is not a valid format.</exception>
    public static DriveFormat? Decode(DocumentCopies copies, DriveId? witness)
    {
        if (witness is not null && witness != copies.Owner && TryDecode(copies.Plain) is { } plain && plain.Drive == witness)
        {
            return plain;
        }

        byte[]? json = copies.Content;
        return json is null ? null : Decode(json);
    }

    /// <exception cref="DriveIoException">NewerFormat, or Corrupt if the file is not a valid format.</exception>
    public static DriveFormat Decode(ReadOnlySpan<byte> json)
    {
        DriveFormatDocument document = Parse(json);
        if (document.Version > DriveFormat.CurrentVersion)
        {
            throw new DriveIoException(
                DriveFault.NewerFormat,
                $"it has format {document.Version}, but this release reads formats up to {DriveFormat.CurrentVersion}; "
                + "start the release of Cairn that wrote it, or a newer one");
        }

        if (document.Version < 1
            || !Guid.TryParseExact(document.Deployment, "N", out Guid deployment)
            || !Guid.TryParseExact(document.Drive, "N", out Guid drive)
            || !document.Drives.All(text => Guid.TryParseExact(text, "N", out _)))
        {
            throw Unreadable(null);
        }

        DriveFormat format = new()
        {
            Version = document.Version,
            Deployment = new DeploymentId(deployment),
            Drive = new DriveId(drive),
            Drives = [.. document.Drives.Select(text => new DriveId(Guid.ParseExact(text, "N")))],
            Epoch = document.Epoch,
        };
        return format.Position >= 0 ? format : throw Unreadable(null);
    }

    private static DriveFormat? TryDecode(byte[]? json)
    {
        try
        {
            return Decode(json);
        }
        catch (DriveIoException)
        {
            return null;
        }
    }

    private static DriveFormatDocument Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, DriveFormatJson.Default.DriveFormatDocument)
                ?? throw Unreadable(null);
        }
        catch (JsonException e)
        {
            throw Unreadable(e);
        }
    }

    private static DriveIoException Unreadable(Exception? inner) => new(
        DriveFault.Corrupt,
        "its format.json is damaged, " + LostAdvice,
        inner);
}
