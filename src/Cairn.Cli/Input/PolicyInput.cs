using System.Text.Json;
using Cairn.Provisioning.Files;

namespace Cairn.Cli.Input;

/// <summary>Reads a policy from the file that an option names.</summary>
internal static class PolicyInput
{
    public static async Task<JsonElement?> ReadAsync(string? file, CancellationToken cancellationToken) =>
        file is null ? null : Parse(await TextInput.ReadAsync(file, cancellationToken), file);

    public static JsonElement Parse(byte[] content, string file)
    {
        try
        {
            return JsonElement.Parse(content);
        }
        catch (JsonException failure)
        {
            throw new IOException($"{file} is not valid JSON: {failure.Message}");
        }
    }
}
