using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Delivery.Events;
using Cairn.Http.Errors;
using Cairn.Objects.Events;

namespace Cairn.Admin.Operations;

internal static class ListEventTargets
{
    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        EventCatalog events = call.Services.Store.Events;
        DeliveryStatus[] used = (await events.ReadStatusAsync(call.Cancellation)).OrThrow();
        IEnumerable<EventTargetReport> reports =
            from name in events.Targets.Select(target => target.Name).Union(used.Select(status => status.Target))
            let status = Array.Find(used, status => status.Target == name)
            select new EventTargetReport
            {
                Arn = NotificationDocument.ArnStart + name,
                State = status is null ? "unused"
                    : status.Delivery is not { Error: null, Quarantined: null } ? "failing"
                    : events.FindTarget(name) is null ? "missing"
                    : "ok",
                Sent = status?.Delivery.Sent ?? 0,
                LastSent = status?.Delivery.LastSent,
                WaitingSince = status?.WaitingSince,
                Error = status?.Delivery.Error,
                FailingSince = status?.Delivery.FailingSince,
                LostAt = status?.LostAt,
                Quarantined = status?.Delivery.Quarantined?.Select(refused => refused.Problem).ToArray(),
            };
        return await call.AnswerAsync([.. reports], AdminJson.Default.EventTargetReportArray);
    }
}
