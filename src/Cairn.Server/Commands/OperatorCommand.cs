using System.CommandLine;
using System.Text.RegularExpressions;
using Cairn.Cli;
using Cairn.Operator;
using Cairn.Server.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Commands;

/// <summary><c>cairn operator</c>. Only running the command loads the operator and the Kubernetes client.</summary>
internal static partial class OperatorCommand
{
    public static Command Build()
    {
        Option<string> kubeconfig = new("--kubeconfig") { Description = "A kubeconfig file. The default is the pod's service account." };
        Option<string[]> namespaces = new("--namespace") { Description = "A namespace to manage. Repeatable. The default is all of them." };
        Option<string> health = new("--health-url")
        {
            Description = "Where to serve /health/live and /metrics, such as http://*:8080.",
        };
        Option<int> lease = new("--lease-seconds")
        {
            Description = "How long a standby operator waits for a silent leader.",
            DefaultValueFactory = _ => 15,
        };
        CommandWithExamples command = new(
            "operator",
            "Runs the Kubernetes operator, which manages stores, buckets, access keys and roles.",
            [new("Manage two namespaces", "cairn operator --namespace storage --namespace shop")])
        {
            kubeconfig, namespaces, health, lease,
        };
        command.SetAction((parsed, _) => RunAsync(new OperatorOptions(
            parsed.GetValue(kubeconfig),
            parsed.GetValue(namespaces) ?? [],
            TimeSpan.FromSeconds(parsed.GetValue(lease)),
            parsed.GetValue(health))));
        return command;
    }

    private static async Task<int> RunAsync(OperatorOptions options)
    {
        if (FindProblems(options).ToList() is [_, ..] problems)
        {
            problems.ForEach(problem => System.Console.Error.WriteLine($"cairn operator: {problem}"));
            return ExitCodes.Usage;
        }

        using StopSignals stop = new();
        using ILoggerFactory log = NodeLog.Open(LogLevel.Information, isJson: false);
        await OperatorHost.RunAsync(options, log.CreateLogger("Cairn.Operator"), stop.Token);
        return ExitCodes.Success;
    }

    private static IEnumerable<string> FindProblems(OperatorOptions options)
    {
        if (options.LeaseDuration.TotalSeconds is < 2 or > 3600)
        {
            yield return "--lease-seconds must be between 2 and 3600.";
        }

        foreach (string name in options.Namespaces.Where(name => !NamespaceName().IsMatch(name)))
        {
            yield return $"--namespace: '{name}' is not the name of a namespace. Repeat the option for each namespace.";
        }

        if (options.HealthUrl is { } url && !(Uri.TryCreate(url.Replace('*', 'x'), UriKind.Absolute, out Uri? uri) && uri.Scheme == "http"))
        {
            yield return "--health-url must be an HTTP URL, such as http://*:8080.";
        }
    }

    [GeneratedRegex(@"^[a-z0-9-]{1,63}\z")]
    private static partial Regex NamespaceName();
}
