using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;

namespace Cairn.S3.Forms;

/// <summary>The policy of an upload form: what whoever signed it lets others upload.</summary>
/// <remarks>
/// Invariants: every field must be covered by a condition, and the bucket always, so that nobody can add what the signer did not
/// think of, or use the form elsewhere.
/// See: "POST Policy" in AWS's reference of the S3 API.
/// </remarks>
internal sealed class FormPolicy
{
    private const int MaxDepth = 4;

    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mm:ssK"];

    /// <summary>Fields that need no condition: the policy itself, and what signs it.</summary>
    private static readonly string[] Free = ["policy", "x-amz-signature", "AWSAccessKeyId", "signature"];

    private readonly List<FormCondition> _conditions = [];

    private FormPolicy(DateTimeOffset expiration) => Expiration = expiration;

    public DateTimeOffset Expiration { get; }

    /// <summary>Bytes that the file must have at least.</summary>
    public long LeastSize { get; private set; }

    /// <summary>Bytes that the file may have at most.</summary>
    public long MostSize { get; private set; } = long.MaxValue;

    /// <summary>Reads a policy as the form has it.</summary>
    /// <exception cref="S3Exception">InvalidPolicyDocument, with the reason.</exception>
    public static FormPolicy Parse(string encoded)
    {
        byte[] json = new byte[encoded.Length];
        if (!Convert.TryFromBase64String(encoded, json, out int length))
        {
            throw Invalid("Invalid Base64.");
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(
                WithoutDollarEscapes(json.AsSpan(0, length)),
                new JsonDocumentOptions { AllowTrailingCommas = true, AllowDuplicateProperties = false, MaxDepth = MaxDepth });
            return Read(document.RootElement);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The second one is thrown for a text that is no UTF-8, or half a character.
            throw Invalid("Invalid JSON.");
        }
    }

    /// <summary>The error for the first thing that the policy does not allow; the size of the file is not known yet.</summary>
    public S3Error? Check(UploadForm form, string bucket, SignatureClock clock)
    {
        if (clock.HasExpired(form.Fields, Expiration))
        {
            return Refuse("Policy expired.");
        }

        foreach (FormCondition condition in _conditions)
        {
            if (!condition.IsMet(form, bucket))
            {
                return Refuse($"Policy Condition failed: {condition.Text}");
            }
        }

        string[] extra =
            [.. form.Fields.Keys.Append("bucket").Where(field => !IsCovered(field)).Distinct(StringComparer.OrdinalIgnoreCase)];
        return extra.Length == 0 ? null : Refuse($"Extra input fields: {string.Join(", ", extra)}");
    }

    private static S3Error Refuse(string reason) => S3Error.AccessDenied.Because($"Invalid according to Policy: {reason}");

    private static S3Exception Invalid(string reason) =>
        new(S3Error.InvalidPolicyDocument.Because($"Invalid Policy: {reason}"));

    private bool IsCovered(string field) =>
        Free.Contains(field, StringComparer.OrdinalIgnoreCase)
        || field.StartsWith("x-ignore-", StringComparison.OrdinalIgnoreCase)
        || _conditions.Exists(condition => condition.Field.Equals(field, StringComparison.OrdinalIgnoreCase));

    private static FormPolicy Read(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw Invalid("Invalid JSON.");
        }

        if (!root.TryGetProperty("expiration", out JsonElement expiration))
        {
            throw Invalid("Policy missing expiration.");
        }

        if (expiration.ValueKind != JsonValueKind.String
            || !DateTimeOffset.TryParseExact(
                expiration.GetString(),
                TimeFormats,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out DateTimeOffset time))
        {
            throw Invalid("Invalid 'expiration' value; use a time such as 2030-12-01T12:00:00.000Z.");
        }

        if (!root.TryGetProperty("conditions", out JsonElement conditions) || conditions.ValueKind != JsonValueKind.Array)
        {
            throw Invalid("Policy missing conditions.");
        }

        FormPolicy policy = new(time);
        foreach (JsonElement condition in conditions.EnumerateArray())
        {
            policy.Add(condition);
        }

        return policy;
    }

    private void Add(JsonElement condition)
    {
        if (condition.ValueKind == JsonValueKind.Object)
        {
            // Each property is a condition of its own; an empty object would demand nothing.
            JsonProperty[] properties = [.. condition.EnumerateObject()];
            _conditions.AddRange(properties.Select(property => new FormCondition(
                property.Name,
                ReadText(property.Value),
                IsPrefix: false,
                $"[\"eq\", \"${property.Name}\", {property.Value.GetRawText()}]")));
            if (properties.Length > 0)
            {
                return;
            }
        }
        else if (condition.ValueKind == JsonValueKind.Array && condition.GetArrayLength() == 3)
        {
            AddMatch(condition);
            return;
        }

        throw Invalid("Invalid Simple-Condition: expected {\"field\": \"value\"} or [\"eq\", \"$field\", \"value\"].");
    }

    private void AddMatch(JsonElement condition)
    {
        string kind = ReadText(condition[0]).ToLowerInvariant();
        if (kind == "content-length-range")
        {
            // Two ranges hold both.
            LeastSize = Math.Max(LeastSize, ReadSize(condition[1]));
            MostSize = Math.Min(MostSize, ReadSize(condition[2]));
            return;
        }

        string field = ReadText(condition[1]);
        if (kind is not ("eq" or "starts-with") || field.Length < 2 || field[0] != '$')
        {
            throw Invalid($"Invalid condition {condition.GetRawText()}; the operator must be eq, starts-with or content-length-range, "
                + "and a field must be written as $field.");
        }

        _conditions.Add(new FormCondition(field[1..], ReadText(condition[2]), kind == "starts-with", condition.GetRawText()));
    }

    private static string ReadText(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number => value.GetRawText(),
        _ => throw Invalid($"Invalid value {value.GetRawText()}; expected a string."),
    };

    private static long ReadSize(JsonElement value) =>
        long.TryParse(ReadText(value), NumberStyles.None, CultureInfo.InvariantCulture, out long size)
            ? size
            : throw Invalid($"Invalid content-length-range {value.GetRawText()}; expected a number of bytes.");

    // AWS lets a dollar sign be escaped, which JSON does not know.
    private static ReadOnlyMemory<byte> WithoutDollarEscapes(ReadOnlySpan<byte> json)
    {
        var text = new ArrayBufferWriter<byte>(json.Length + 1);
        while (json.IndexOf((byte)'\\') is var at and >= 0 && at + 1 < json.Length)
        {
            text.Write(json[..at]);
            text.Write(json[at + 1] == '$' ? "$"u8 : json.Slice(at, 2));
            json = json[(at + 2)..];
        }

        text.Write(json);
        return text.WrittenMemory;
    }
}
