using System.Reflection;
using System.Runtime.InteropServices;
using Confluent.Kafka;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]

namespace Cairn.Brokers;

/// <summary>The part of rdkafka.h that sources use.</summary>
/// <remarks>
/// Purpose: Confluent's binding has no consumer without a group and no interceptors, and it describes a topic only
/// through the controller.
/// </remarks>
internal static unsafe partial class Librdkafka
{
    private const string Name = "librdkafka";

    /// <summary>Confluent's binding tries its builds in the same order. A release contains only one of them.</summary>
    private static readonly string[] Builds = [Name, "centos8-librdkafka", "alpine-librdkafka"];

    static Librdkafka() => NativeLibrary.SetDllImportResolver(typeof(Librdkafka).Assembly, Resolve);

    public static string ToText(nint text) => Marshal.PtrToStringUTF8(text) ?? "";

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_new")]
    public static partial nint ConfNew();

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_destroy")]
    public static partial void ConfDestroy(nint config);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_set", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int ConfSet(nint config, string name, string value, byte* reason, nuint reasonBytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_set_opaque")]
    public static partial void ConfSetOpaque(nint config, nint state);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_set_log_cb")]
    public static partial void ConfSetLogCb(nint config, nint callback);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_set_error_cb")]
    public static partial void ConfSetErrorCb(nint config, delegate* unmanaged<nint, ErrorCode, nint, nint, void> callback);

    [LibraryImport(Name, EntryPoint = "rd_kafka_conf_interceptor_add_on_new", StringMarshalling = StringMarshalling.Utf8)]
    public static partial ErrorCode ConfInterceptorAddOnNew(nint config, string name, void* callback, nint state);

    [LibraryImport(Name, EntryPoint = "rd_kafka_interceptor_add_on_request_sent", StringMarshalling = StringMarshalling.Utf8)]
    public static partial ErrorCode InterceptorAddOnRequestSent(nint client, string name, void* callback, nint state);

    [LibraryImport(Name, EntryPoint = "rd_kafka_interceptor_add_on_response_received", StringMarshalling = StringMarshalling.Utf8)]
    public static partial ErrorCode InterceptorAddOnResponseReceived(nint client, string name, void* callback, nint state);

    [LibraryImport(Name, EntryPoint = "rd_kafka_interceptor_add_on_thread_exit", StringMarshalling = StringMarshalling.Utf8)]
    public static partial ErrorCode InterceptorAddOnThreadExit(nint client, string name, void* callback, nint state);

    [LibraryImport(Name, EntryPoint = "rd_kafka_new")]
    public static partial nint Create(int type, nint config, byte* reason, nuint reasonBytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_destroy")]
    public static partial void Destroy(nint client);

    [LibraryImport(Name, EntryPoint = "rd_kafka_poll")]
    public static partial int Poll(nint client, int waitMs);

    [LibraryImport(Name, EntryPoint = "rd_kafka_last_error")]
    public static partial ErrorCode LastError();

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_new", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint TopicNew(nint client, string name, nint config);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_destroy")]
    public static partial void TopicDestroy(nint topic);

    [LibraryImport(Name, EntryPoint = "rd_kafka_queue_new")]
    public static partial nint QueueNew(nint client);

    [LibraryImport(Name, EntryPoint = "rd_kafka_queue_get_partition", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint QueueGetPartition(nint client, string topic, int partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_queue_forward")]
    public static partial void QueueForward(nint source, nint destination);

    [LibraryImport(Name, EntryPoint = "rd_kafka_queue_poll")]
    public static partial nint QueuePoll(nint queue, int waitMs);

    [LibraryImport(Name, EntryPoint = "rd_kafka_queue_destroy")]
    public static partial void QueueDestroy(nint queue);

    [LibraryImport(Name, EntryPoint = "rd_kafka_consume_start_queue")]
    public static partial int ConsumeStartQueue(nint topic, int partition, long offset, nint queue);

    [LibraryImport(Name, EntryPoint = "rd_kafka_consume_stop")]
    public static partial int ConsumeStop(nint topic, int partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_consume_queue")]
    public static partial Message* ConsumeQueue(nint queue, int waitMs);

    [LibraryImport(Name, EntryPoint = "rd_kafka_message_errstr")]
    public static partial nint MessageErrstr(Message* message);

    [LibraryImport(Name, EntryPoint = "rd_kafka_message_timestamp")]
    public static partial long MessageTimestamp(Message* message, out TimestampType type);

    [LibraryImport(Name, EntryPoint = "rd_kafka_message_destroy")]
    public static partial void MessageDestroy(Message* message);

    [LibraryImport(Name, EntryPoint = "rd_kafka_metadata")]
    public static partial ErrorCode GetMetadata(nint client, int allTopics, nint topic, out Cluster* cluster, int waitMs);

    [LibraryImport(Name, EntryPoint = "rd_kafka_metadata_destroy")]
    public static partial void MetadataDestroy(Cluster* cluster);

    [LibraryImport(Name, EntryPoint = "rd_kafka_controllerid")]
    public static partial int ControllerId(nint client, int waitMs);

    [LibraryImport(Name, EntryPoint = "rd_kafka_AdminOptions_new")]
    public static partial nint AdminOptionsNew(nint client, int operation);

    [LibraryImport(Name, EntryPoint = "rd_kafka_AdminOptions_set_request_timeout")]
    public static partial ErrorCode AdminOptionsSetRequestTimeout(nint options, int timeoutMs, byte* reason, nuint reasonBytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_AdminOptions_set_broker")]
    public static partial ErrorCode AdminOptionsSetBroker(nint options, int broker, byte* reason, nuint reasonBytes);

    [LibraryImport(Name, EntryPoint = "rd_kafka_AdminOptions_set_isolation_level")]
    public static partial nint AdminOptionsSetIsolationLevel(nint options, IsolationLevel level);

    [LibraryImport(Name, EntryPoint = "rd_kafka_AdminOptions_destroy")]
    public static partial void AdminOptionsDestroy(nint options);

    [LibraryImport(Name, EntryPoint = "rd_kafka_event_error")]
    public static partial ErrorCode EventError(nint result);

    [LibraryImport(Name, EntryPoint = "rd_kafka_event_error_string")]
    public static partial nint EventErrorString(nint result);

    [LibraryImport(Name, EntryPoint = "rd_kafka_event_destroy")]
    public static partial void EventDestroy(nint result);

    [LibraryImport(Name, EntryPoint = "rd_kafka_error_code")]
    public static partial ErrorCode ErrorCode(nint error);

    [LibraryImport(Name, EntryPoint = "rd_kafka_error_string")]
    public static partial nint ErrorString(nint error);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicCollection_of_topic_names", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint TopicCollectionOfTopicNames(string[] names, nuint count);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicCollection_destroy")]
    public static partial void TopicCollectionDestroy(nint topics);

    [LibraryImport(Name, EntryPoint = "rd_kafka_DescribeTopics")]
    public static partial void DescribeTopics(nint client, nint topics, nint options, nint queue);

    [LibraryImport(Name, EntryPoint = "rd_kafka_DescribeTopics_result_topics")]
    public static partial nint* DescribeTopicsResultTopics(nint result, out nuint count);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicDescription_error")]
    public static partial nint TopicDescriptionError(nint topic);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicDescription_topic_id")]
    public static partial nint TopicDescriptionTopicId(nint topic);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicDescription_partitions")]
    public static partial nint* TopicDescriptionPartitions(nint topic, out nuint count);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicPartitionInfo_partition")]
    public static partial int TopicPartitionInfoPartition(nint partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_TopicPartitionInfo_leader")]
    public static partial nint TopicPartitionInfoLeader(nint partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_Node_port")]
    public static partial ushort NodePort(nint node);

    [LibraryImport(Name, EntryPoint = "rd_kafka_Uuid_most_significant_bits")]
    public static partial long UuidMostSignificantBits(nint id);

    [LibraryImport(Name, EntryPoint = "rd_kafka_Uuid_least_significant_bits")]
    public static partial long UuidLeastSignificantBits(nint id);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_new")]
    public static partial nint TopicPartitionListNew(int capacity);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_add", StringMarshalling = StringMarshalling.Utf8)]
    public static partial PartitionOffset* TopicPartitionListAdd(nint list, string topic, int partition);

    [LibraryImport(Name, EntryPoint = "rd_kafka_topic_partition_list_destroy")]
    public static partial void TopicPartitionListDestroy(nint list);

    [LibraryImport(Name, EntryPoint = "rd_kafka_ListOffsets")]
    public static partial void ListOffsets(nint client, nint partitions, nint options, nint queue);

    [LibraryImport(Name, EntryPoint = "rd_kafka_ListOffsets_result_infos")]
    public static partial nint* ListOffsetsResultInfos(nint result, out nuint count);

    [LibraryImport(Name, EntryPoint = "rd_kafka_ListOffsetsResultInfo_topic_partition")]
    public static partial PartitionOffset* ListOffsetsResultInfoTopicPartition(nint info);

    private static nint Resolve(string name, Assembly assembly, DllImportSearchPath? paths)
    {
        foreach (string build in name == Name ? Builds : [])
        {
            if (NativeLibrary.TryLoad(build, typeof(Library).Assembly, null, out nint library))
            {
                return library;
            }
        }

        return 0;
    }

    /// <summary>The start of rd_kafka_message_t.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct Message(
        ErrorCode Error, nint Topic, int Partition, nint Value, nint ValueBytes, nint Key, nint KeyBytes, long Offset);

    /// <summary>The start of rd_kafka_topic_partition_t.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public record struct PartitionOffset(
        nint Topic, int Partition, long Offset, nint Metadata, nint MetadataBytes, nint State, ErrorCode Error);

    /// <summary>The start of rd_kafka_metadata_t.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct Cluster(int BrokerCount, nint Brokers);

    /// <summary>The layout of rd_kafka_metadata_broker_t.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct Broker(int Id, nint Host, int Port);
}
