using System.Text.Json.Nodes;
using Cairn.Objects;

namespace Cairn.Server.Lifecycle;

/// <summary>Prints the words that Testcontainers and scripts wait for in MinIO's output, and advice.</summary>
/// <remarks>
/// Old releases of MinIO print them on standard output and new ones on standard error. Some tools watch only one of
/// the two, so the banner goes to both.
/// </remarks>
internal static class MinioBanner
{
    // The node cannot see its container's health check, so it always gives this advice.
    private const string HealthAdvice = "Cairn creates no folders for buckets. If your health check looks for one, "
        + "change it to \"test: [CMD, mc, ready, local]\".";

    private const string SpaceAdvice = "A drive is full, because Cairn reserves at least 256 MiB of it for deletes. "
        + "Free some space. For a tmpfs, set \"size=1g\" or more.";

    public static void Write(IEnumerable<string> addresses, QuorumStatus quorum, bool isJson)
    {
        // Early versions of the module for Java match the spaces after "Status:" exactly.
        string text = $"Cairn serves in place of the MinIO Object Storage Server. API: {string.Join(' ', addresses)}"
            + $"  Status:         {quorum.Drives - quorum.AbsentDrives} Online, {quorum.AbsentDrives} Offline.";
        Console.Out.WriteLine(Format(text));
        Console.Error.WriteLine(Format(text));
        Console.Out.WriteLine(Format(HealthAdvice));
        if (quorum.FullDrives > 0)
        {
            Console.Error.WriteLine(Format(SpaceAdvice));
        }

        string Format(string line) => isJson ? new JsonObject { ["Message"] = line }.ToJsonString() : line;
    }
}
