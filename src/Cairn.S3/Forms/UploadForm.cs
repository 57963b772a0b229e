using System.Text;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace Cairn.S3.Forms;

/// <summary>A form by which a browser uploads a file: the fields in front of the file, and the file as it comes.</summary>
/// <remarks>
/// Limits: the fields are bounded together; the file streams, and what follows it is ignored.
/// Failure: throws S3Exception for whatever is wrong with the form.
/// </remarks>
internal sealed class UploadForm : IDisposable
{
    /// <summary>S3's limit for everything in front of the file.</summary>
    private const int MaxFieldBytes = 20 << 10;

    /// <summary>RFC 2046, 5.1.1.</summary>
    private const int MaxBoundaryLength = 70;

    /// <summary>The parser gives the file out in pieces of this size.</summary>
    private const int BufferSize = 128 << 10;

    private const string FileVariable = "${filename}";

    private readonly BodyPipe _pipe;
    private readonly Dictionary<string, string> _fields = new(StringComparer.OrdinalIgnoreCase);

    private UploadForm(BodyPipe pipe) => _pipe = pipe;

    /// <summary>As they were sent; the case of their names does not count.</summary>
    public IReadOnlyDictionary<string, string> Fields => _fields;

    /// <summary>Without a path; may be empty.</summary>
    public string FileName { get; private set; } = "";

    public Stream File { get; private set; } = Stream.Null;

    /// <summary>The parser reads ahead, so this can include a part of the file, or all of it.</summary>
    public long ConsumedBytes => _pipe.ConsumedBytes;

    /// <summary>Reads the fields, up to the file.</summary>
    public static async Task<UploadForm> ReadAsync(S3Call call)
    {
        UploadForm form = new(new BodyPipe(call));
        try
        {
            var reader = new MultipartReader(
                ReadBoundary(call), new FramingStream(new PlainFraming(form._pipe)), BufferSize)
            {
                HeadersLengthLimit = MaxFieldBytes,
            };
            await form.ReadFieldsAsync(reader, call.Cancellation);
            return form;
        }
        catch (Exception exception) when (ToError(exception) is not null)
        {
            form.Dispose();
            throw new S3Exception(ToError(exception)!);
        }
    }

    /// <summary>The error for what the parser throws; null when the form is not to blame.</summary>
    public static S3Error? ToError(Exception exception) => exception switch
    {
        S3Exception known => known.Error,
        InvalidDataException => S3Error.MalformedPostRequest,
        IOException => S3Error.IncompleteBody.Because("The form data ended unexpectedly."),
        _ => null,
    };

    /// <summary>A field with the name of the file where it asks for it; null when there is no such field.</summary>
    public string? Find(string name) => _fields.TryGetValue(name, out string? text) ? WithFileName(text) : null;

    public string WithFileName(string text) => text.Replace(FileVariable, FileName, StringComparison.Ordinal);

    public void Dispose() => _pipe.Dispose();

    private static string ReadBoundary(S3Call call)
    {
        string? boundary = MediaTypeHeaderValue.TryParse(call.Request.ContentType, out MediaTypeHeaderValue? type)
            ? HeaderUtilities.RemoveQuotes(type.Boundary).Value
            : null;
        return boundary is { Length: > 0 and <= MaxBoundaryLength } ? boundary : throw new S3Exception(S3Error.MalformedPostRequest);
    }

    private async Task ReadFieldsAsync(MultipartReader reader, CancellationToken cancellationToken)
    {
        int room = MaxFieldBytes;
        while (await reader.ReadNextSectionAsync(cancellationToken) is { } section)
        {
            if (!ContentDispositionHeaderValue.TryParse(section.ContentDisposition, out ContentDispositionHeaderValue? disposition)
                || HeaderUtilities.RemoveQuotes(disposition.Name).Value is not { Length: > 0 } name)
            {
                throw new S3Exception(S3Error.MalformedPostRequest);
            }

            if (name.Equals("file", StringComparison.OrdinalIgnoreCase))
            {
                // Some browsers send the whole path.
                string path = HeaderUtilities.RemoveQuotes(disposition.FileName).Value ?? "";
                FileName = path[(path.AsSpan().LastIndexOfAny('/', '\\') + 1)..];
                File = section.Body;
                return;
            }

            if (name.Length > room)
            {
                throw new S3Exception(S3Error.MaxPostPreDataLengthExceeded);
            }

            string text = await ReadTextAsync(section.Body, room - name.Length, cancellationToken);
            room -= name.Length + Encoding.UTF8.GetByteCount(text);
            // Which of two values counts is nothing that a policy and an upload should be able to disagree on.
            if (!_fields.TryAdd(name, text))
            {
                throw new S3Exception(S3Error.InvalidArgument
                    .Because($"The form has the field {name} more than once.")
                    .With("ArgumentName", name));
            }
        }

        throw new S3Exception(S3Error.InvalidArgument
            .Because("POST requires exactly one file upload per request.")
            .With("ArgumentName", "file")
            .With("ArgumentValue", "0"));
    }

    private static async Task<string> ReadTextAsync(Stream field, int room, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[room + 1];
        int length = await field.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
        return length == bytes.Length ? throw new S3Exception(S3Error.MaxPostPreDataLengthExceeded)
            : System.Text.Unicode.Utf8.IsValid(bytes.AsSpan(0, length)) ? Encoding.UTF8.GetString(bytes, 0, length)
            : throw new S3Exception(S3Error.MalformedPostRequest.Because("A form field is not valid UTF-8."));
    }
}
