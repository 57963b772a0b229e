using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>Connects the services of an Aspire application to a Cairn store.</summary>
public static class CairnReferenceExtensions
{
    /// <summary>Sets the environment variables from which the AWS SDKs take their endpoint, region and credentials.</summary>
    /// <param name="service">A project or an executable.</param>
    /// <param name="store">The store.</param>
    /// <exception cref="InvalidOperationException">The service already references another store, or it runs in a container.</exception>
    public static IResourceBuilder<T> WithReference<T>(this IResourceBuilder<T> service, IResourceBuilder<ICairnResource> store)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(service);
        ArgumentNullException.ThrowIfNull(store);
        bool isLocal = service.ApplicationBuilder.ExecutionContext.IsRunMode;
        if (isLocal && service.Resource.IsContainer())
        {
            throw new InvalidOperationException(
                $"The container '{service.Resource.Name}' cannot reach '{store.Resource.Name}', which listens on {StoreEndpoints.Host}. "
                + "Run the service as a project or an executable, or run Cairn's image with AddContainer.");
        }

        if (service.Resource.TryGetLastAnnotation(out ReferenceAnnotation? earlier) && earlier.Store != store.Resource)
        {
            throw new InvalidOperationException(
                $"'{service.Resource.Name}' already references '{earlier.Store.Name}', and the AWS variables can describe only one store. "
                + $"Pass the values in Resource.Connection of '{store.Resource.Name}' with WithEnvironment.");
        }

        CairnConnection connection = store.Resource.Connection;
        return service
            .WithAnnotation(new ReferenceAnnotation(store.Resource))
            .WithReferenceRelationship(store.Resource)
            .WithEnvironment(context =>
            {
                Dictionary<string, object> variables = context.EnvironmentVariables;
                variables["AWS_ENDPOINT_URL_S3"] = connection.Endpoint;
                variables["AWS_ENDPOINT_URL_STS"] = connection.Endpoint;
                variables["AWS_REGION"] = connection.Region;
                variables["AWS_DEFAULT_REGION"] = connection.Region;
                variables["AWS_ACCESS_KEY_ID"] = connection.AccessKey;
                variables["AWS_SECRET_ACCESS_KEY"] = connection.SecretKey;
                if (isLocal)
                {
                    // The service inherits the developer's shell and profile, where these settings would break or divert its requests.
                    variables["AWS_SESSION_TOKEN"] = "";
                    variables["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] = "false";
                    variables["AWS_USE_DUALSTACK_ENDPOINT"] = "false";
                    variables["AWS_USE_FIPS_ENDPOINT"] = "false";
                }
            });
    }

    private sealed record ReferenceAnnotation(ICairnResource Store) : IResourceAnnotation;
}
