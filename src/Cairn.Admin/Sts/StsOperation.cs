using Cairn.Http.Calls;
using Cairn.Http.Errors;

namespace Cairn.Admin.Sts;

/// <summary>An operation of the token service.</summary>
/// <param name="Name">The parameter Action asks for it.</param>
/// <param name="IsSigned">Whether an access key must sign the request; else something in it proves who asks.</param>
/// <param name="Handler">Answers, unless it returns an error; null: not implemented.</param>
public sealed record StsOperation(string Name, bool IsSigned, Func<StsCall, Task<S3Error?>>? Handler)
    : IApiOperation;
