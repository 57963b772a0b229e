namespace Cairn.Drives.Inspection;

/// <summary>One problem on a drive, described for an operator.</summary>
public sealed record DriveDefect(DriveDefectKind Kind, string What);
