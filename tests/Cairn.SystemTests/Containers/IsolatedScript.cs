using System.Diagnostics;
using System.Net;

namespace Cairn.SystemTests.Containers;

/// <summary>A script that keeps private namespaces, and the ports that the test reaches in them.</summary>
/// <remarks>Failure: the script runs until its input closes, so it also cleans up if the test process is killed.</remarks>
/// <param name="script">The running script.</param>
/// <param name="folder">The folder in which the script has named a process of its namespaces.</param>
internal sealed class IsolatedScript(Process script, string folder) : IAsyncDisposable
{
    private readonly List<PortForward> _forwards = [];

    /// <summary>The folder in /proc that has the namespaces.</summary>
    public string Namespaces { get; } = $"/proc/{File.ReadAllText(Path.Combine(folder, "pid")).Trim()}/ns";

    public TextWriter Input => script.StandardInput;

    /// <summary>Returns a URL at which the test process reaches a port in the namespaces.</summary>
    public Uri Forward(string address, int port)
    {
        _forwards.Add(new PortForward($"{Namespaces}/net", new IPEndPoint(IPAddress.Parse(address), port)));
        return _forwards[^1].Address;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PortForward forward in _forwards)
        {
            await forward.DisposeAsync();
        }

        script.StandardInput.Close();
        await script.WaitForExitAsync(CancellationToken.None);
        script.Dispose();
    }
}
