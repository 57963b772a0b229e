using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;

namespace Cairn.S3.Requests;

/// <summary>Answers a request, or says which error it ends in.</summary>
public delegate Task<S3Error?> OperationHandler(S3Call call);

/// <summary>One operation of the S3 model.</summary>
/// <param name="Name">S3's name.</param>
/// <param name="Method">HTTP method.</param>
/// <param name="Level">What the address names.</param>
/// <param name="SubResource">The query parameter that selects it; empty: none.</param>
/// <param name="Action">IAM action that the caller needs on the addressed resource.</param>
public sealed record OperationRow(
    string Name, string Method, ResourceLevel Level, string SubResource, string Action)
    : IApiOperation
{
    /// <summary>Tells apart operations with the same method, level and sub-resource.</summary>
    public Distinction Distinction { get; init; }

    /// <summary>IAM action instead of Action when the request names a version.</summary>
    public string? VersionAction { get; init; }

    /// <summary>IAM action beside Action for a request by which another store hands over a version; null: it cannot do so.</summary>
    public string? ReplicationAction { get; init; }

    /// <summary>
    /// The handler authorises the caller for each key of the body, or each bucket of the answer; the address alone says nothing.
    /// An upload form even says in its body who sends it.
    /// </summary>
    public bool IsAuthorizedByKey { get; init; }

    /// <summary>Headers and parameters that the handler looks at, besides those that are read for all operations.</summary>
    public IReadOnlyList<string> Heeds { get; init; } = [];

    /// <summary>Headers that other operations refuse, and that can do no harm here.</summary>
    public IReadOnlyList<string> Ignores { get; init; } = [];

    /// <summary>Headers that are refused with another error than by other operations.</summary>
    public IReadOnlyList<InputRefusal> Refuses { get; init; } = [];

    /// <summary>Null: known and not built; answers NotImplemented.</summary>
    public OperationHandler? Handler { get; init; }

    /// <summary>What the operation of AWS does and this one does not, for the reference page; empty: nothing.</summary>
    public string Missing { get; init; } = "";

    /// <summary>A sentence, with a space in front, that says what to use where it is not built; may be empty.</summary>
    public string Alternative { get; init; } = "";

    /// <summary>How many bytes of memory to reserve before the handler runs; null: none.</summary>
    public Func<S3Call, long?> Memory { get; init; } = RequestMemory.ForDocument;
}
