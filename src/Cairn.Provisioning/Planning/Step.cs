using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Planning;

/// <summary>Requests to the store, and the place in the declaration that causes them.</summary>
internal sealed class Step(Location at, Func<CancellationToken, Task> sendAsync)
{
    /// <summary>Sends the requests. A temporary failure is passed on unchanged.</summary>
    /// <exception cref="ProvisioningException">The store has refused a request.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await sendAsync(cancellationToken);
        }
        catch (Exception failure) when (FindRefusal(failure) is { } refusal)
        {
            throw at.Error(refusal);
        }
    }

    /// <summary>Describes a failure that a retry would not fix, and returns null for any other.</summary>
    public static string? FindRefusal(Exception failure)
    {
        bool isRefusal = failure
            is S3Exception { IsTransient: false, Code: not ("OperationAborted" or "ConditionalRequestConflict") }
            or AdminException { Status: < HttpStatusCode.TooManyRequests or HttpStatusCode.NotImplemented }
                and not AdminException { Code: "Conflict" };
        return isRefusal ? $"The store refused the request with {failure.Message}" : null;
    }
}
