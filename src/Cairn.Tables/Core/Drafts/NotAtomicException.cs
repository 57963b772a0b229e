namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// A statement needs a change that cannot wait for the commit of its transaction. It has changed nothing.
/// </summary>
internal sealed class NotAtomicException() : Exception("The change cannot be a part of this transaction.");
