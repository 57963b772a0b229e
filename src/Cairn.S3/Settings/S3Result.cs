using System.Diagnostics.CodeAnalysis;
using Cairn.Http.Errors;

namespace Cairn.S3.Settings;

/// <summary>A value, or the error to answer the request with.</summary>
internal readonly record struct S3Result<T>(S3Error? Error, T? Value)
{
    [MemberNotNullWhen(false, nameof(Error))]
    [MemberNotNullWhen(true, nameof(Value))]
    public bool IsOk => Error is null;

    public static implicit operator S3Result<T>(T value) => new(null, value);

    public static implicit operator S3Result<T>(S3Error error) => new(error, default);
}
