using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Cairn.Http.Targets;
using Microsoft.Extensions.DependencyInjection;

namespace Cairn.Aspire.Hosting;

/// <summary>Adds Cairn stores to an Aspire application. They run during development and tests, and are not published.</summary>
public static class CairnBuilderExtensions
{
    /// <summary>Adds a store that runs inside the AppHost. Its data is in memory, and is lost when the AppHost stops.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource.</param>
    /// <param name="port">The port of the S3 API on 127.0.0.1, or null for a free port.</param>
    public static IResourceBuilder<CairnResource> AddCairn(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        CairnResource store = new(builder, name);
        builder.Services.AddKeyedSingleton(store, (_, _) => new HostedStore(store));
        return builder.AddResource(store)
            .WithAnnotation(new ContentAnnotation())
            .WithStoreEndpoints(port, isProxied: false)
            .WithInitialState(new CustomResourceSnapshot
            {
                ResourceType = "Cairn",
                State = KnownResourceStates.Starting,
                Properties = [new(CustomResourceKnownProperties.Source, "Cairn (in memory)")],
            })
            .OnInitializeResource((_, context, _) => context.Services.GetRequiredKeyedService<HostedStore>(store).StartAsync(context))
            .ExcludeFromManifest();
    }

    /// <summary>Adds a store that keeps its data. It runs the program <c>cairn</c>, which is available only for Linux.</summary>
    /// <remarks>If the program is not on the PATH, name it with <c>WithCommand</c>.</remarks>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource.</param>
    /// <param name="dataFolder">The folder for the data, which is created if needed. A relative path starts at the AppHost project.</param>
    /// <param name="port">The port of the S3 API on 127.0.0.1, or null for a free port.</param>
    public static IResourceBuilder<CairnExecutableResource> AddCairnExecutable(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, string dataFolder, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentException.ThrowIfNullOrWhiteSpace(dataFolder);
        CairnExecutableResource store = new(builder, name);
        return builder.AddResource(store)
            .WithAnnotation(new ContentAnnotation())
            .WithStoreEndpoints(port, isProxied: true)
            .WithArgs("server", Path.GetFullPath(Path.Combine(dataFolder, "drive"), builder.AppHostDirectory))
            .WithEnvironment(context => SetServerVariables(store, context.EnvironmentVariables))
            .ExcludeFromManifest();
    }

    /// <summary>Makes the store create a bucket when it starts.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The name of the bucket.</param>
    /// <returns>The store, so that calls can be chained.</returns>
    /// <exception cref="ArgumentException">The name is not a valid bucket name.</exception>
    public static IResourceBuilder<T> AddBucket<T>(this IResourceBuilder<T> store, string name)
        where T : ICairnResource
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(name);
        if (!BucketName.IsValid(name))
        {
            throw new ArgumentException(
                $"'{name}' is not a valid bucket name. Use 3 to 63 lower-case letters, digits, hyphens and dots, with a letter or digit at "
                + "both ends and around each dot. IP addresses, 'cairn' and the names that S3 reserves are not allowed.",
                nameof(name));
        }

        ContentAnnotation.Of(store.Resource).Buckets.Add(name);
        return store;
    }

    /// <summary>Makes the store apply a file of buckets, users and sample data when it starts. A second call replaces the file.</summary>
    /// <param name="store">The store.</param>
    /// <param name="path">A YAML file in the format of <c>cairn server --init</c>. A relative path starts at the AppHost project.</param>
    public static IResourceBuilder<T> WithInitFile<T>(this IResourceBuilder<T> store, string path)
        where T : ICairnResource
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        ContentAnnotation.Of(store.Resource).InitFile = Path.GetFullPath(path, store.ApplicationBuilder.AppHostDirectory);
        return store;
    }

    private static void SetServerVariables(CairnExecutableResource store, Dictionary<string, object> variables)
    {
        ContentAnnotation content = ContentAnnotation.Of(store);
        variables["CAIRN_ADDRESS"] = ListenAddress(StoreEndpoints.Api);
        variables["CAIRN_CONSOLE_ADDRESS"] = ListenAddress(StoreEndpoints.Console);
        variables["CAIRN_SERVER_URL"] = store.Connection.Endpoint;
        variables["CAIRN_ROOT_USER"] = store.Connection.AccessKey;
        variables["CAIRN_ROOT_PASSWORD"] = store.Connection.SecretKey;
        variables["CAIRN_BUCKETS"] = string.Join(',', content.Buckets);
        variables["CAIRN_INIT"] = content.InitFile ?? "";

        // Tables listen on fixed ports, such as 8080, which the application may need.
        variables["CAIRN_TABLES"] = "off";

        ReferenceExpression ListenAddress(string endpoint) =>
            ReferenceExpression.Create($"{StoreEndpoints.Host}:{store.GetEndpoint(endpoint).Property(EndpointProperty.TargetPort)}");
    }
}
