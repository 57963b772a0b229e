namespace Cairn.Operator.Resources;

/// <summary>A resource cannot become ready until someone corrects it or something that it refers to.</summary>
/// <param name="reason">The reason of the Ready condition, in PascalCase.</param>
/// <param name="message">The message of the condition. It begins with the field, and never contains a secret.</param>
internal sealed class ResourceException(string reason, string message) : Exception(message)
{
    public string Reason { get; } = reason;

    public static ResourceException Invalid(string field, string problem) => new("InvalidSpec", $"{field}: {problem}");
}
