using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Jobs;

/// <summary>The messages of ServiceNumbers.Jobs. On the wire: never renumber.</summary>
internal static class JobMessages
{
    /// <summary>Nothing -> NodeJobs.</summary>
    public const byte Tell = 1;

    /// <summary>CheckRequest -> NodeJobs, once the node checks its drives.</summary>
    public const byte StartCheck = 2;

    public static Frame Encode<T>(Frame frame, T document, JsonTypeInfo<T> type)
    {
        new ByteWriter(frame).Raw(JsonSerializer.SerializeToUtf8Bytes(document, type));
        return frame;
    }

    /// <exception cref="MessageFormatException">Not such a document.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> message, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(message.Span, type) ?? throw new MessageFormatException("The document is null.");
        }
        catch (JsonException problem)
        {
            throw new MessageFormatException(problem.Message);
        }
    }
}
