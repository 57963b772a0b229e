using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;

namespace Cairn.Admin.Operations;

/// <summary>Reports the scheduled backup. Only a node's configuration can change it.</summary>
internal static class GetBackup
{
    public static async Task<S3Error?> HandleAsync(AdminCall call) => await call.AnswerAsync(
        (await BackupReports.ReadAsync(call.Services.Store, call.Request.Time.GetUtcNow(), call.Cancellation)).OrThrow(),
        AdminJson.Default.BackupReport);
}
