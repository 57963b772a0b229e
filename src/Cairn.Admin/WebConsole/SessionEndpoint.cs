using Cairn.Admin.Calls;
using Cairn.Admin.Routing;
using Cairn.Admin.Routing.Sessions;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.S3.Requests;

namespace Cairn.Admin.WebConsole;

/// <summary>Signs people in to the web console and out again.</summary>
/// <param name="services">What the operations work on.</param>
/// <param name="isSignIn">Whoever signs in has no session yet, and proves in the body who he is.</param>
internal sealed class SessionEndpoint(AdminServices services, bool isSignIn) : IRequestEndpoint
{
    public bool IsSignedInBody => isSignIn;

    public S3Error? Route(S3Call call)
    {
        AdminOperation[] ofPath = Array.FindAll(SessionTable.Rows, row => call.Target.Path.SequenceEqual(AdminPaths.Root + row.Path));
        call.OtherOperation = ofPath.FirstOrDefault(row => row.Method == call.Request.Method);
        return ofPath.Length == 0 ? AdminOperation.Unknown
            : call.OtherOperation is null ? S3Error.MethodNotAllowed
            : null;
    }

    public S3Error? Authorize(S3Call call) => null;

    public Task<S3Error?> RunAsync(S3Call call) => AdminOperation.RunAsync(call, services);

    public Task WriteErrorAsync(S3Call call, S3Error error) => AdminTable.Protocol.WriteErrorAsync(call, error);
}
