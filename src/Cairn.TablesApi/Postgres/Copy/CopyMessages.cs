using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Reads the CopyData messages of one COPY FROM STDIN as a sequence of bytes, whatever their sizes.</summary>
/// <remarks>
/// Failure: after an error, the session discards the messages that the client still sends for this COPY.
/// </remarks>
internal sealed class CopyMessages(MessageChannel channel)
{
    /// <summary>PostgreSQL has the same limit. A message is never in memory as a whole.</summary>
    public const int MaxDataBytes = 1 << 30;

    private const int MaxReasonBytes = 10_000;

    /// <summary>A COPY holds memory and a file, but its client may be waiting for a slow source.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(30);

    public bool IsDone { get; private set; }

    /// <summary>Fills the buffer unless the data ends first, and returns the number of bytes.</summary>
    /// <param name="buffer">Receives the data.</param>
    /// <param name="cancellationToken">As in PostgreSQL, it takes effect when the next message arrives.</param>
    public async Task<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using CancellationTokenSource idle = new();
        int count = 0;
        while (count < buffer.Length && !IsDone)
        {
            if (channel.HasUnreadBody)
            {
                cancellationToken.ThrowIfCancellationRequested();
                count += await channel.ReadBodyAsync(buffer[count..], CancellationToken.None);
            }
            else
            {
                idle.CancelAfter(IdleTimeout);
                await BeginMessageAsync(idle.Token);
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return count;
    }

    private async Task BeginMessageAsync(CancellationToken idle)
    {
        char type;
        try
        {
            type = await channel.ReadTypeAsync(idle);
        }
        catch (OperationCanceledException failure)
        {
            throw new ClientGoneException(failure);
        }

        // Drivers send Flush and Sync after Execute, before they know that the statement is a COPY.
        int maxBytes = type switch
        {
            'd' => MaxDataBytes,
            'f' => MaxReasonBytes,
            'c' or 'H' or 'S' => 0,
            _ => throw SqlStateException.Malformed($"its type {(int)type} is not allowed during COPY"),
        };
        await channel.ReadSizeAsync(maxBytes, CancellationToken.None);
        IsDone = type == 'c';
        if (type == 'f')
        {
            string reason = (await channel.ReadBodyAsync(CancellationToken.None)).Text();
            throw new SqlStateException(
                SqlState.Canceled, $"The client has canceled the COPY, and nothing was stored: {reason}");
        }
    }
}
