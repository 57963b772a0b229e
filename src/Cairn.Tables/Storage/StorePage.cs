namespace Cairn.Tables.Storage;

public sealed record StorePage(IReadOnlyList<ListedObject> Objects, bool HasMore);
