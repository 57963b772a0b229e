using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace Cairn.SystemTests.Events;

/// <summary>The broker that Kafka's client library has for tests, on a port that the system chooses.</summary>
internal sealed unsafe class MockKafka : IDisposable
{
    private const int ErrorBytes = 512;

    private readonly nint _library;
    private readonly nint _client;
    private readonly nint _cluster;

    public MockKafka()
    {
        // Asking for the version has the client load the build that fits.
        Assert.NotEmpty(Library.VersionString);
        string line = File.ReadLines("/proc/self/maps").First(line => line.EndsWith("librdkafka.so", StringComparison.Ordinal));
        _library = NativeLibrary.Load(line[line.IndexOf('/', StringComparison.Ordinal)..]);
        byte* error = stackalloc byte[ErrorBytes];
        _client = ((delegate* unmanaged<int, nint, byte*, nint, nint>)Find("new"))(0, 0, error, ErrorBytes);
        _cluster = ((delegate* unmanaged<nint, int, nint>)Find("mock_cluster_new"))(_client, 1);
    }

    public string Address => Marshal.PtrToStringUTF8(((delegate* unmanaged<nint, nint>)Find("mock_cluster_bootstraps"))(_cluster))!;

    public void Switch(bool isUp) =>
        Assert.Equal(0, ((delegate* unmanaged<nint, int, int>)Find(isUp ? "mock_broker_set_up" : "mock_broker_set_down"))(_cluster, 1));

    public void Dispose()
    {
        ((delegate* unmanaged<nint, void>)Find("mock_cluster_destroy"))(_cluster);
        ((delegate* unmanaged<nint, void>)Find("destroy"))(_client);
    }

    private nint Find(string name) => NativeLibrary.GetExport(_library, "rd_kafka_" + name);
}
