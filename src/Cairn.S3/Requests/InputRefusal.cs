using Cairn.Http.Errors;

namespace Cairn.S3.Requests;

/// <summary>A header or parameter that an operation refuses, because ignoring it would change what the request means.</summary>
/// <param name="Name">Of the header, in lower case, or of the parameter.</param>
/// <param name="Error">The answer; it names the header or parameter.</param>
public sealed record InputRefusal(string Name, S3Error Error)
{
    /// <summary>Operations that only read can ignore it.</summary>
    public bool IsForWritesOnly { get; init; }

    /// <summary>The value that asks for nothing, if there is one.</summary>
    public string? NeutralValue { get; init; }

    /// <summary>A header that asks for something that no operation does.</summary>
    public static InputRefusal NotImplemented(string name, string message) =>
        new(name, S3Error.NotImplemented.Because(message).With("Header", name));

    /// <summary>A header or parameter that has no place in the request.</summary>
    public static InputRefusal Invalid(string name, string message) =>
        new(name, S3Error.InvalidArgument.Because(message).With("ArgumentName", name));

    public bool Applies(string value) => !string.Equals(value, NeutralValue, StringComparison.OrdinalIgnoreCase);
}
