namespace Cairn.Tables.Storage;

public sealed record StoredObject(byte[] Content, string ETag)
{
    /// <summary>The store can tell that no table service has put the object there.</summary>
    public bool IsCopied { get; init; }
}
