namespace Cairn.Tables.Storage;

public sealed record ListedObject(string Key, long SizeBytes, DateTimeOffset Modified);
