using System.Runtime.InteropServices;
using Cairn.Cli;
using Cairn.Cli.Commands;
using Cairn.Cli.Input;
using Cairn.Server.Commands;
using Cairn.Server.Lifecycle;
using Cairn.Server.Options;
using Cairn.Sql.Execution;

if (Platform.FindProblem(RuntimeInformation.ProcessArchitecture) is { } problem)
{
    Console.Error.WriteLine($"cairn: {problem}");
    return ExitCodes.Unavailable;
}

if (OperatingSystem.IsLinux())
{
    NativeLibraries.Load();
    if (args is [WorkerProgram.CommandName, .. var ofWorker])
    {
        return WorkerProgram.Run(ofWorker);
    }
}

if (MinioMode.FindGatewayProblem(args, ServerCommand.Variables.GetValueOrDefault) is { } refusal)
{
    Console.Error.WriteLine($"cairn: {refusal}");
    return ExitCodes.Usage;
}

return await CairnCommandLine.RunAsync(
    MinioStart.Translate(ImageCommand.Translate(args, ServerCommand.Variables), ServerCommand.Variables), NodeCommands.All);
