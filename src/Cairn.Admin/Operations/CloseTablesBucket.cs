using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Objects.Documents;

namespace Cairn.Admin.Operations;

/// <summary>Closes the tables bucket to policies that do not name it.</summary>
internal static class CloseTablesBucket
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        if (await TablesBucketMark.CloseAsync(call.Services.Store.Documents, call.Cancellation) is { } problem)
        {
            return S3Error.ServiceUnavailable.Because(problem);
        }

        call.AnswerNothing();
        return null;
    }
}
