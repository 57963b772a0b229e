using Cairn.Api.Doctor;
using Cairn.Api.Live;
using Cairn.Api.S3.Errors;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;

namespace Cairn.Api.Admin.Operations;

/// <summary>Shows how the nodes are set up, and what is wrong with that.</summary>
internal static class DoctorOperations
{
    public static async Task<S3Error?> GetSettingsAsync(AdminCall call)
    {
        NodeAnswers<NodeSettings> answers = await Topics.Settings.AskAsync(call);
        NodeSettings[] nodes = [.. answers.Given.Select(given => given.Answer)];
        string[] conflicts = [.. SettingRules.FindConflicts(nodes).Select(conflict => conflict.Subject)];
        return await call.AnswerAsync(
            new SettingsReport(nodes, conflicts, answers.MissingNames, call.Request.Time.GetUtcNow()),
            DiagnosticJson.Default.SettingsReport);
    }

    public static async Task<S3Error?> ExamineAsync(AdminCall call)
    {
        NodeAnswers<NodeSettings> settings = await Topics.Settings.AskAsync(call);
        NodeAnswers<MachineReport> answers = await Topics.Machine.AskAsync(
            call.Services.Questions, new NoFields(), LiveLimits.SearchTime, onlyNode: null, call.Cancellation);
        MachineReport[] machines = [.. answers.Given.Select(given => given.Answer)];
        MissingNode[] missing = [.. answers.Missing.UnionBy(settings.Missing, node => node.Node)];
        DoctorCheck[] checks = Diagnosis.Compute(machines, [.. settings.Given.Select(given => given.Answer)], missing);
        return await call.AnswerAsync(
            new DoctorReport(checks, machines, [.. missing.Select(node => node.Node)], call.Request.Time.GetUtcNow()),
            DiagnosticJson.Default.DoctorReport);
    }
}
