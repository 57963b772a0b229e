using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Objects.Layout;
using Cairn.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Shows one drive. Each node counts only its own calls to it, so all are asked.</summary>
internal static class GetDrive
{
    public static readonly S3Error NoSuchDrive = new(
        "NoSuchDrive", StatusCodes.Status404NotFound, "The store has no drive with this ID. 'cairn admin layout show' lists the IDs.");

    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        string id = call.Subject;
        StoreLayout layout = call.Services.Cluster.Layout;
        if (layout.Drives.FirstOrDefault(drive => drive.Id.ToString() == id) is not { } place
            || (await FindAsync(call.Services, id, call.Cancellation)).Drive is not { } known)
        {
            return NoSuchDrive;
        }

        NodeAnswers<DriveAnswer> answers = await Topics.Drive.AskAsync(
            call.Services.Questions, new DriveQuestion(id), LiveLimits.AnswerTime, onlyNode: null, call.Cancellation);
        DriveReport report = new()
        {
            Node = place.Node,
            Drive = answers.Given.FirstOrDefault(given => given.Node == place.Node).Answer?.Drive ?? known,
            Holds = layout.CountPartitions(place.Id),
            Partitions = StoreLayout.PartitionCount,
            SeenBy =
            [
                .. from given in answers.Given
                   let seen = given.Answer.Drive
                   where seen is not null
                   select new DriveSighting(given.Node, seen.Errors, seen.MeanCallMs),
            ],
            Missing = answers.MissingNames,
            AsOf = call.Request.Time.GetUtcNow(),
        };
        return await call.AnswerAsync(report, DiagnosticJson.Default.DriveReport);
    }

    /// <summary>The drive as this node knows it.</summary>
    public static async ValueTask<DriveAnswer> FindAsync(AdminServices services, string id, CancellationToken cancellationToken)
    {
        MetricReading reading = await services.Metrics.ReadAsync(cancellationToken);
        return new DriveAnswer(reading.Drives.Select(pair => pair.Drive).FirstOrDefault(drive => drive.Id == id));
    }
}
