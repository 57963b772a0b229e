using Cairn.Admin.Calls;
using Cairn.Admin.Routing;
using Cairn.Admin.TableAccess;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.S3.Requests;

namespace Cairn.Admin.WebConsole;

/// <summary>The REST routes of tables on the console's port, for whoever is signed in.</summary>
internal sealed class ConsoleTablesEndpoint(AdminServices services) : IRequestEndpoint
{
    public S3Error? Route(S3Call call) => null;

    public S3Error? Authorize(S3Call call) =>
        call.Signature.Mechanism == SignatureMechanism.Cookie ? TableOperations.Authorize(call, services.Tables) : S3Error.AccessDenied;

    public Task<S3Error?> RunAsync(S3Call call) => AdminOperation.RunAsync(call, services);

    public Task WriteErrorAsync(S3Call call, S3Error error) => AdminTable.Protocol.WriteErrorAsync(call, error);
}
