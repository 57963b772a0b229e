using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Objects;

namespace Cairn.Admin.Operations;

/// <summary>Records the present time as correct, which ends a hold on expiry.</summary>
internal static class ConfirmClock
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        if (call.Services.Store.Clock.FindObstacle() is { } obstacle)
        {
            return S3Error.InvalidRequest.Because(obstacle);
        }

        ObjectError error = await call.Services.Store.Clock.ConfirmAsync(call.Cancellation);
        if (error != ObjectError.None)
        {
            return error.ToS3();
        }

        call.AnswerNothing();
        return null;
    }
}
