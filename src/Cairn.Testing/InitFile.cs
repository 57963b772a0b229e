using Cairn.Admin.Calls;
using Cairn.Client.S3;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Provisioning;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Files;
using Cairn.Security.Identities;

namespace Cairn.Testing;

/// <summary>Applies a file in the format of --init to a new node.</summary>
/// <remarks>It uses a temporary port, because during a reset the server's own port still leads to the previous node.</remarks>
internal sealed class InitFile(string path, Dictionary<string, string> variables)
{
    /// <exception cref="InvalidDataException">The file cannot be read, has errors, or declares something that the node refuses.</exception>
    public async Task ApplyAsync(ApiEndpoint api, ApiParts parts, CancellationToken cancellationToken)
    {
        Credential root = parts.Credentials.Root;
        using ReservedAddress address = Loopback.Reserve(nameof(InitFile), port: 0);
        await using HttpEndpoint listener = await Loopback.ListenAsync(address, api.CreateOwnHandler(root), parts.Logs);
        using Provisioner provisioner = new(new S3ClientOptions
        {
            Endpoint = Loopback.UriOf(address),
            AccessKey = root.AccessKey,
            SecretKey = root.SecretKey,
            Region = parts.Options.Region,
            BypassesProxy = true,
        });
        try
        {
            Declaration declaration = DeclarationFile.Load(path, FindVariable);
            await provisioner.InitializeAsync(
                declaration, new Dictionary<string, ItemState>(), static (_, _) => Task.CompletedTask, cancellationToken);
        }
        catch (ProvisioningException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }
    }

    private string? FindVariable(string name) => variables.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name);
}
