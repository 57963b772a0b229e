using System.Diagnostics.CodeAnalysis;

namespace Cairn.Objects.Documents;

/// <summary>What became of a request for one document.</summary>
/// <param name="Error">None: Document is what was read, written or deleted.</param>
/// <param name="Document">With PreconditionFailed the one that is there instead, if there is one.</param>
/// <param name="Problem">With NodesOutdated a sentence for the operator: which node is in the way, and what to do.</param>
public readonly record struct DocumentResult(ObjectError Error, Document? Document = null, string? Problem = null)
{
    [MemberNotNullWhen(true, nameof(Document))]
    public bool IsOk => Error == ObjectError.None;

    /// <summary>The same for a reader to whom a missing document is no error, but null.</summary>
    public ObjectResult<Document?> OrNone() => new(Error == ObjectError.NoSuchDocument ? ObjectError.None : Error, Document);
}
