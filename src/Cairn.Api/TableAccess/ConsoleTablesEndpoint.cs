using Cairn.Api.Admin;
using Cairn.Api.Requests;
using Cairn.Api.S3;
using Cairn.Api.S3.Authentication;
using Cairn.Api.S3.Errors;

namespace Cairn.Api.TableAccess;

/// <summary>The REST routes of tables on the console's port, for whoever is signed in.</summary>
internal sealed class ConsoleTablesEndpoint(AdminServices services) : IRequestEndpoint
{
    public S3Error? Route(S3Call call) => null;

    public S3Error? Authorize(S3Call call) =>
        call.Signature.Mechanism == SignatureMechanism.Cookie ? TableOperations.Authorize(call, services.Tables) : S3Error.AccessDenied;

    public Task<S3Error?> RunAsync(S3Call call) => call.AdminOperation!.Handler(new AdminCall(call, services, call.AdminOperation.Action));

    public Task WriteErrorAsync(S3Call call, S3Error error) => AdminTable.Protocol.WriteErrorAsync(call, error);
}
