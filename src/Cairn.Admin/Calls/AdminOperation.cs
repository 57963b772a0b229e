using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>Answers a request, or says which error it ends in.</summary>
public delegate Task<S3Error?> AdminHandler(AdminCall call);

/// <summary>One operation of the admin API.</summary>
/// <param name="Name">For people and logs.</param>
/// <param name="Method">HTTP method.</param>
/// <param name="Path">Behind AdminPaths.Root. One that ends with a slash stands for all paths that begin so.</param>
/// <param name="Action">IAM action that the caller needs.</param>
/// <param name="Handler">What it does.</param>
public sealed record AdminOperation(string Name, string Method, string Path, string Action, AdminHandler Handler)
    : IApiOperation
{
    /// <summary>Nobody is granted it by name; whoever may do everything may hear that there is no such operation.</summary>
    public const string NoAction = "admin:UnknownOperation";

    /// <summary>It works on the caller's account alone. All others are refused to accounts beside the store's own.</summary>
    public bool IsOfAccount { get; init; }

    /// <summary>What the rest of a path that ends with a slash is called in the API's description.</summary>
    public string? Parameter { get; init; }

    /// <summary>The path as the API's description has it.</summary>
    public string Template => Parameter is null ? Path : $"{Path}{{{Parameter}}}";

    /// <summary>The action is asked for by the handler, for the object that the request names.</summary>
    public bool IsAuthorizedByObject { get; init; }

    /// <summary>Users without the action may use it for their own access keys. The handler asks OwnKeys.</summary>
    public bool IsSelfService { get; init; }

    public bool IsExemptFromLimits { get; init; }

    public bool IsAdministration => true;

    /// <summary>The operation that an admin endpoint has routed a request to.</summary>
    public static AdminOperation Of(S3Call call) => (AdminOperation)call.OtherOperation!;

    /// <summary>Runs the operation that a request was routed to.</summary>
    public static Task<S3Error?> RunAsync(S3Call call, AdminServices services) =>
        Of(call).Handler(new AdminCall(call, services, Of(call).Action));

    public static S3Error Unknown { get; } =
        new("NoSuchOperation", StatusCodes.Status404NotFound, "The admin API has no such operation.");
}
