using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Objects.Layout;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Has the node of a drive format the empty replacement at the drive's path.</summary>
internal static class ReplaceDrive
{
    private static readonly S3Error NotReplaced = new("DriveNotReplaced", StatusCodes.Status409Conflict, "");

    // The node waits for the old drive to close, and for the new one to open.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(28);

    public static async Task<S3Error?> HandleAsync(AdminCall call)
    {
        string id = call.Query("id") ?? "";
        if (Find(call.Services.Cluster.Layout, id) is not { Node: var node })
        {
            return GetDrive.NoSuchDrive;
        }

        NodeAnswers<ReplaceAnswer> answers =
            await Topics.Replace.AskAsync(call.Services.Questions, new DriveQuestion(id), Timeout, node, call.Cancellation);
        if (answers.Missing.Any(missing => missing.IsOlder))
        {
            return NotReplaced.Because($"{node} runs an older release, which formats an empty drive when you restart it.");
        }

        if (answers.Given is not [var given])
        {
            return S3Error.ServiceUnavailable.Because($"{node} did not respond. Check that it is running, and try again.");
        }

        if (given.Answer.Refusal is { } refusal)
        {
            return NotReplaced.Because(refusal);
        }

        call.AnswerNothing();
        return null;
    }

    /// <summary>Replaces a drive of this node.</summary>
    public static async ValueTask<ReplaceAnswer> RunAsync(ClusterSources? cluster, string id)
    {
        if (cluster?.Replacement is not { } replacement || Find(cluster.Layout(), id) is not { } drive)
        {
            return new ReplaceAnswer("This node has no such drive that can be replaced.");
        }

        return new ReplaceAnswer(await replacement.RunAsync(drive.Id));
    }

    private static LayoutDrive? Find(StoreLayout layout, string id) =>
        layout.Drives.FirstOrDefault(drive => drive.Id.ToString() == id);
}
