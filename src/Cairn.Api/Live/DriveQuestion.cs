namespace Cairn.Api.Live;

internal sealed record DriveQuestion(string Id);
