using System.Text.Json.Nodes;
using Cairn.Objects;

namespace Cairn.Server.Lifecycle;

/// <summary>Prints the words that Testcontainers and scripts wait for in MinIO's output.</summary>
/// <remarks>
/// Old releases of MinIO print them on standard output and new ones on standard error. Some tools watch only one of
/// the two, so the banner goes to both.
/// </remarks>
internal static class MinioBanner
{
    public static void Write(IEnumerable<string> addresses, QuorumStatus quorum, bool isJson)
    {
        // Early versions of the module for Java match the spaces after "Status:" exactly.
        string text = $"Cairn serves in place of the MinIO Object Storage Server. API: {string.Join(' ', addresses)}"
            + $"  Status:         {quorum.Drives - quorum.AbsentDrives} Online, {quorum.AbsentDrives} Offline.";
        string line = isJson ? new JsonObject { ["Message"] = text }.ToJsonString() : text;
        Console.Out.WriteLine(line);
        Console.Error.WriteLine(line);
    }
}
