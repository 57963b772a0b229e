namespace Cairn.Delivery.Brokers;

/// <summary>One thing that can be set for a kind of broker.</summary>
/// <param name="Name">The end of the variable's name, as MinIO has it.</param>
/// <param name="ValueName">Stands for the value in help texts. "file" must exist; words between bars are the only choices.</param>
/// <param name="Description">For the operator.</param>
public sealed record BrokerSetting(string Name, string ValueName, string Description)
{
    public bool IsRequired { get; init; }

    public bool IsSecret { get; init; }

    /// <summary>Completes "accepted: ...".</summary>
    public string Accepted
    {
        get => field ?? (ValueName == "file" ? "a readable file" : Choices is { } choices ? string.Join(", ", choices) : "any text");
        init;
    }

    /// <summary>Whether a value has the form that Accepted names; null: the value's name says all.</summary>
    internal Func<string, bool>? HasForm { get; init; }

    private string[]? Choices => ValueName.Contains('|', StringComparison.Ordinal) ? ValueName.Split('|') : null;

    internal bool Accepts(string value) => HasForm?.Invoke(value) ?? ValueName switch
    {
        "file" => File.Exists(value),
        "on|off" => value.ToLowerInvariant() is "on" or "off" or "true" or "false",
        _ => Choices?.Contains(value, StringComparer.OrdinalIgnoreCase) ?? true,
    };
}
