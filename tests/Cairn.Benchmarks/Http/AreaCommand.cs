namespace Cairn.Benchmarks.Http;

/// <summary>Runs an area that starts processes, and turns its failures into messages and exit codes.</summary>
internal static class AreaCommand
{
    public static int Run(string[] arguments, string usage, Func<Task> measure)
    {
        if (arguments is ["--help"])
        {
            Console.WriteLine(usage);
            return 0;
        }

        using ChildProcesses children = new();
        try
        {
            measure().GetAwaiter().GetResult();
            return 0;
        }
        catch (FormatException failure)
        {
            Console.Error.WriteLine($"{failure.Message}\n{usage}");
            return 2;
        }
        catch (Exception failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }
}
