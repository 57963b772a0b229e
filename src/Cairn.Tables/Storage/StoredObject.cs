namespace Cairn.Tables.Storage;

public sealed record StoredObject(byte[] Content, string ETag);
