namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// A statement needs a change that cannot wait for the commit of its transaction. It has changed nothing.
/// </summary>
internal sealed class NotAtomicException(string reason = "it changes a view, a schema, a tag or more than one table")
    : Exception($"This transaction is not atomic, because {reason}.");
