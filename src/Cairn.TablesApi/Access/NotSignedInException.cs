namespace Cairn.TablesApi.Access;

/// <summary>The request has no key or token that counts. The message is for the caller.</summary>
internal sealed class NotSignedInException(string message) : Exception(message);
