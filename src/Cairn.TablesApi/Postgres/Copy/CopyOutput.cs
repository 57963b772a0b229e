using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Runs COPY TO STDOUT.</summary>
/// <remarks>
/// Invariant: each row is one message, and the header of the binary format shares the first message. PostgreSQL sends
/// the data in this way, and drivers rely on it.
/// </remarks>
internal sealed class CopyOutput(MessageChannel channel, StatementRunner runner)
{
    /// <returns>The number of rows.</returns>
    public async Task<long> RunAsync(Portal portal, CopyOptions options, CancellationToken cancellationToken)
    {
        bool isBinary = options.Format == CopyFormat.Binary;
        using Portal query =
            new(portal.Statement.Query!, portal.Parameters, isBinary ? FormatCodes.Binary : FormatCodes.Text);
        using ResultRows rows = await runner.QueryAsync(query, cancellationToken);
        List<string> names = ReadNames(rows.Layout);
        CopyEncoder encoder = new(options, names);
        channel.SendCopyResponse(BackendMessage.CopyOutResponse, isBinary, names.Count);
        FieldWriter message = new FieldWriter().Bytes(isBinary ? BinaryDecoder.Header : []);
        if (options.HasHeader)
        {
            Send(encoder.EncodeHeader(message));
        }

        Action<ReadOnlyMemory<byte>> send = line =>
        {
            ReadOnlySpan<byte> row = rows.Layout.Encode(line).Written.Span;
            Send(isBinary ? message.Bytes(row) : encoder.Encode(row, message));
        };
        while (await rows.SeekAsync(rows.Index, cancellationToken))
        {
            await rows.SendNextAsync(channel, send, cancellationToken);
        }

        if (isBinary)
        {
            Send(message.Int16(-1));
        }

        channel.Send(BackendMessage.CopyDone);
        return rows.Index;
    }

    /// <summary>Returns the names that a query would report for its columns.</summary>
    private static List<string> ReadNames(RowLayout layout)
    {
        const int BytesAfterName = 18;
        FieldReader description = new(layout.Describe(hasModifiers: false).Written);
        return description.List(() =>
        {
            string name = description.Text();
            description.Bytes(BytesAfterName);
            return name;
        });
    }

    private void Send(FieldWriter message)
    {
        channel.Send(BackendMessage.CopyData, message);
        message.Clear();
    }
}
