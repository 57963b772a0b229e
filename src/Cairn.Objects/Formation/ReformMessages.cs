using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Formation;

/// <summary>The operations of ServiceNumbers.Reform, whose payloads are JSON. Never renumber them.</summary>
internal static class ReformMessages
{
    /// <summary>Nothing -> ReformReport.</summary>
    public const byte Report = 1;

    /// <summary>ReformAdmission -> nothing.</summary>
    public const byte Admit = 2;

    /// <summary>Nothing -> ReformPlan.</summary>
    public const byte Plan = 3;

    /// <summary>The IDs of the drives that may be retired -> ReformPlan.</summary>
    public const byte Apply = 4;

    public static Frame To(byte operation) => Frame.To(ServiceNumbers.Reform, operation);

    public static Frame Write<T>(Frame frame, T value, JsonTypeInfo<T> type)
    {
        new ByteWriter(frame).Raw(JsonSerializer.SerializeToUtf8Bytes(value, type));
        return frame;
    }

    /// <exception cref="MessageFormatException">The payload is not of this type.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> payload, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(payload.Span, type) ?? throw new JsonException("The message is empty.");
        }
        catch (JsonException damage)
        {
            throw new MessageFormatException(damage.Message);
        }
    }
}
