using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Objects.Documents;

namespace Cairn.Admin.Operations;

/// <summary>Closes the tables bucket to policies that do not name it.</summary>
internal static class CloseTablesBucket
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        DocumentCatalog documents = call.Services.Store.Documents;
        string? problem = await documents.AllowTablePoliciesAsync(call.Cancellation)
            ?? await TablesBucketMark.CloseAsync(documents, call.Cancellation);
        if (problem is not null)
        {
            return S3Error.ServiceUnavailable.Because(problem);
        }

        call.AnswerNothing();
        return null;
    }
}
