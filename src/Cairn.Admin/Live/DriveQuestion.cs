namespace Cairn.Admin.Live;

internal sealed record DriveQuestion(string Id);
