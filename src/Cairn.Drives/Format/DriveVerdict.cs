namespace Cairn.Drives.Format;

/// <summary>Checks whether a drive is the one that belongs at a position.</summary>
internal static class DriveVerdict
{
    /// <summary>
    /// Returns the problem and its remedy, to complete "The drive at P cannot be used: ", or null for the right drive.
    /// </summary>
    public static string? Refusal(DriveFormat? found, DriveFormat expected)
    {
        if (found is null)
        {
            return "it is empty, so it is not the drive that was here; mount or put back the original drive";
        }

        if (found.Deployment != expected.Deployment)
        {
            return $"it belongs to another deployment ({found.Deployment}, expected {expected.Deployment}); "
                + "put the right drive here, or empty this one if its data is not needed";
        }

        if (found.Drive == expected.Drive)
        {
            return null;
        }

        int right = IndexOf(expected, found.Drive);
        return right < 0
            ? "it was replaced by another drive and no longer belongs to this node; empty it to use it again"
            : $"it belongs in position {right + 1}, not in position {expected.Position + 1}; put the drives, or their paths on "
                + "the command line, in their original order";
    }

    private static int IndexOf(DriveFormat format, Primitives.Ids.DriveId drive)
    {
        for (int i = 0; i < format.Drives.Count; i++)
        {
            if (format.Drives[i] == drive)
            {
                return i;
            }
        }

        return -1;
    }
}
