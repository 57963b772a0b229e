using System.Collections.Concurrent;
using System.Reflection;
using Cairn.Admin.Calls;
using Cairn.Admin.Minio;
using Cairn.Admin.Routing;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Cairn.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Cairn.Testing must run wherever .NET does. These tests run on Linux, so they cannot find differences within .NET.</summary>
public sealed class PortabilityTests
{
    [Fact]
    public void No_native_or_Linux_call_is_reachable_from_the_package()
    {
        using ReachableCode code = new("Cairn.Testing");
        Assert.True(code.Reaches("Cairn.S3.Operations.PutObject"));
        Assert.True(code.Reaches("Cairn.Drives.Shards.LocalShardWriter"));

        // These types feed the metrics and the doctor. They omit a value if its file in /proc is missing.
        // ServerConnections and SocketProgress check the operating system first.
        string[] tolerant = ["MachineReading", "MachineSurvey", "ProcessReading", "ServerConnections", "SocketProgress"];
        string[] found = [.. code.FindUnportable().Where(use => !tolerant.Contains(use.Type)).Select(use => use.Path)];
        Assert.True(found.Length == 0, string.Join('\n', found));
    }

    [Fact]
    public void The_search_finds_the_native_calls_of_real_drives()
    {
        using ReachableCode code = new("Cairn.Objects");
        Assert.Contains(code.FindUnportable(), use => use.Type == "LinuxCalls");
    }

    [Fact]
    public async Task Every_API_responds_without_native_libraries()
    {
        PackageContext context = new();
        using ErrorLog log = new();
        Type server = context.LoadFromAssemblyName(new AssemblyName("Cairn.Testing")).GetType(typeof(CairnServer).FullName!)!;
        Action<dynamic> configure = options => (options.ConsolePort, options.LoggerFactory) = (0, (ILoggerFactory)log);
        MethodInfo start = server.GetMethod(nameof(CairnServer.StartAsync))!;
        dynamic started = await (dynamic)start.Invoke(null, [configure, CancellationToken.None])!;
        await using ((IAsyncDisposable)started)
        {
            RawS3 raw = new((Uri)started.Endpoint, new SigV4Signer((string)started.AccessKey, (string)started.SecretKey, "us-east-1"));
            await CallS3AndStsAsync(raw);
            await CallOperationsAsync(raw, AdminPaths.Root, AdminTable.Rows);
            await CallOperationsAsync(raw, "", MetricsTable.Rows.Take(1));

            // MinIO's admin clients sign without a region.
            RawS3 minio = new((Uri)started.Endpoint, new SigV4Signer((string)started.AccessKey, (string)started.SecretKey, ""));
            await CallOperationsAsync(minio, "/minio/admin/v3/", MinioTable.Rows);
        }

        Assert.Empty(context.RefusedLibraries);
        Assert.True(log.Errors.IsEmpty, string.Join('\n', log.Errors));
    }

    private static async Task CallS3AndStsAsync(RawS3 raw)
    {
        string body = new('x', 3 << 20);
        await raw.PutAsync("/photos", "");
        await raw.PutAsync("/photos/key", body, ("x-amz-server-side-encryption", "AES256"));
        Assert.Equal(body, (await raw.GetAsync("/photos/key")).Text);
        string[] signIns = ["WebIdentity&WebIdentityToken=a.b.c", "LDAPIdentity&LDAPUsername=ann&LDAPPassword=password"];
        foreach (string signIn in signIns)
        {
            RawRequest request = new("POST", "/") { Query = $"Version=2011-06-15&Action=AssumeRoleWith{signIn}", IsSigned = false };
            Assert.Contains("NotImplemented", (await raw.SendAsync(request)).Text);
        }
    }

    private static async Task CallOperationsAsync(RawS3 raw, string root, IEnumerable<AdminOperation> operations)
    {
        int succeeded = 0;

        // The omitted operations stream their responses without end.
        foreach (AdminOperation operation in operations.Where(row => row.Name is not ("GetTrace" or "GetLog")))
        {
            RawResponse response = await raw.SendAsync(new RawRequest(operation.Method, root + operation.Path));
            Assert.True(response.Status is < 500 or 501, $"{operation.Name}: {response.Text}");
            Assert.True(operation.Action != "admin:ServiceRestart" || response.Status == 501, operation.Name);
            succeeded += response.Status == 200 ? 1 : 0;
        }

        Assert.NotEqual(0, succeeded);
    }

    private sealed class ErrorLog : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> Errors { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel) && exception is not null)
            {
                Errors.Enqueue($"{formatter(state, exception)} {exception}");
            }
        }

        public void Dispose() => Errors.Clear();
    }
}
