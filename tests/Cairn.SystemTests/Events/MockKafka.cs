using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace Cairn.SystemTests.Events;

/// <summary>The cluster that Kafka's client library has for tests, on ports that the system chooses.</summary>
/// <remarks>
/// Limits: it keeps only the last 5 MiB of each partition, and returns one batch per partition and fetch. It has no TLS
/// or SASL, finds no offset by time, and does not hide aborted transactions. Its brokers are numbered from 1.
/// </remarks>
internal sealed unsafe class MockKafka : IDisposable
{
    public const short FetchRequest = 1, MetadataRequest = 3;

    private const int ErrorBytes = 512;

    private readonly nint _library;
    private readonly nint _client;
    private readonly nint _cluster;

    public MockKafka(int brokers = 1)
    {
        // Asking for the version has the client load the build that fits.
        _ = Library.VersionString;
        string line = File.ReadLines("/proc/self/maps").First(line => line.EndsWith("librdkafka.so", StringComparison.Ordinal));
        _library = NativeLibrary.Load(line[line.IndexOf('/', StringComparison.Ordinal)..]);
        byte* error = stackalloc byte[ErrorBytes];
        nint config = ((delegate* unmanaged<nint>)Find("conf_new"))();
        ((delegate* unmanaged<nint, nint, void>)Find("conf_set_log_cb"))(config, 0);
        _client = ((delegate* unmanaged<int, nint, byte*, nint, nint>)Find("new"))(0, config, error, ErrorBytes);
        _cluster = ((delegate* unmanaged<nint, int, nint>)Find("mock_cluster_new"))(_client, brokers);
        SetController(1);
    }

    public string Address => Marshal.PtrToStringUTF8(((delegate* unmanaged<nint, nint>)Find("mock_cluster_bootstraps"))(_cluster))!;

    public void Switch(bool isUp, int broker = 1)
    {
        var change = (delegate* unmanaged<nint, int, int>)Find(isUp ? "mock_broker_set_up" : "mock_broker_set_down");
        Require(change(_cluster, broker));
    }

    public void SetController(int broker) =>
        ((delegate* unmanaged<nint, int, void>)Find("mock_set_controller_id"))(_cluster, broker);

    public void CreateTopic(string topic, int partitions)
    {
        var create = (delegate* unmanaged<nint, string, int, int, int>)Find("mock_topic_create");
        Require(create(_cluster, topic, partitions, 1));
    }

    public void DeleteTopic(string topic) =>
        Require(((delegate* unmanaged<nint, string, int>)Find("mock_topic_delete"))(_cluster, topic));

    /// <summary>Deletes the messages before an offset, as Kafka's retention does.</summary>
    public void DeleteMessages(string topic, int partition, long before)
    {
        var delete = (delegate* unmanaged<nint, string, int, long, int>)Find("mock_partition_delete_records");
        Require(delete(_cluster, topic, partition, before));
    }

    /// <summary>The broker -1 leaves the partition without a leader.</summary>
    public void SetLeader(string topic, int partition, int broker)
    {
        var elect = (delegate* unmanaged<nint, string, int, int, int>)Find("mock_partition_set_leader");
        Require(elect(_cluster, topic, partition, broker));
    }

    /// <summary>Directs the clients of the first broker to a local proxy.</summary>
    public void Advertise(int port)
    {
        var advertise = (delegate* unmanaged<nint, int, string, int, void>)Find("mock_broker_set_host_port");
        advertise(_cluster, 1, "127.0.0.1", port);
    }

    /// <summary>Imitates an older version of Kafka.</summary>
    public void LimitVersion(short request, short maxVersion)
    {
        var limit = (delegate* unmanaged<nint, short, short, short, int>)Find("mock_set_apiversion");
        Require(limit(_cluster, request, 0, maxVersion));
    }

    /// <summary>Makes the next requests of a kind fail.</summary>
    public void Fail(short request, ErrorCode error, int count)
    {
        var push = (delegate* unmanaged<nint, short, nint, ErrorCode*, void>)Find("mock_push_request_errors_array");
        for (int index = 0; index < count; index++)
        {
            push(_cluster, request, 1, &error);
        }
    }

    public void Dispose()
    {
        ((delegate* unmanaged<nint, void>)Find("mock_cluster_destroy"))(_cluster);
        ((delegate* unmanaged<nint, void>)Find("destroy"))(_client);
    }

    private static void Require(int result)
    {
        if (result != 0)
        {
            throw new KafkaException((ErrorCode)result);
        }
    }

    private nint Find(string name) => NativeLibrary.GetExport(_library, "rd_kafka_" + name);
}
