using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>Sends messages that no driver would send. It shares no code with the server.</summary>
internal sealed class WireClient(TcpClient socket) : IDisposable
{
    private readonly NetworkStream _stream = socket.GetStream();

    public static byte[] Sync => Message("S");

    public byte[] CancelKey { get; private set; } = [];

    public static async Task<WireClient> ConnectAsync(PostgresNode node)
    {
        TcpClient socket = new() { NoDelay = true };
        await socket.ConnectAsync(node.Address);
        return new WireClient(socket);
    }

    public static async Task<WireClient> SignInAsync(
        PostgresNode node, string user = S3Server.AccessKey, string secret = S3Server.SecretKey)
    {
        WireClient client = await ConnectAsync(node);
        await client.SendAsync(Startup(user), ScramStart());
        await client.ReadAsync();
        string challenge = Encoding.UTF8.GetString((await client.ReadAsync()).Body[4..]);
        string[] parts = challenge.Split(',');
        byte[] salted = Rfc2898DeriveBytes.Pbkdf2(secret, Convert.FromBase64String(parts[1][2..]), 4096, HashAlgorithmName.SHA256, 32);
        byte[] key = HMACSHA256.HashData(salted, "Client Key"u8);
        byte[] signature = HMACSHA256.HashData(SHA256.HashData(key), Encoding.UTF8.GetBytes($"n=,r=abc,{challenge},c=biws,{parts[0]}"));
        string proof = Convert.ToBase64String([.. key.Zip(signature, (left, right) => (byte)(left ^ right))]);
        Assert.EndsWith("K ZI", await client.CallAsync(Message("p", Encoding.UTF8.GetBytes($"c=biws,{parts[0]},p={proof}"))));
        return client;
    }

    public static byte[] Startup(string user) => Message("", 3 << 16, "user", user, "");

    public static byte[] ScramStart() => Message("p", "SCRAM-SHA-256", 11, "n,,n=,r=abc"u8.ToArray());

    public static byte[] Query(string sql) => Message("Q", sql);

    public static byte[] Parse(string sql, string name = "") => Message("P", name, sql, (short)0);

    public static byte[] Bind(string portal = "") => Message("B", portal, "", (short)0, (short)0, (short)0);

    public static byte[] Execute(string portal = "", int rows = 0) => Message("E", portal, rows);

    public static byte[] Message(string type, params object[] fields)
    {
        static byte[] Encode(object field) => field switch
        {
            string text => Encoding.UTF8.GetBytes(text + '\0'),
            short number => [(byte)(number >> 8), (byte)number],
            int number => [.. Encode((short)(number >> 16)), .. Encode((short)number)],
            _ => (byte[])field,
        };
        byte[] body = [.. fields.SelectMany(Encode)];
        return [.. Encoding.ASCII.GetBytes(type), .. Encode(body.Length + 4), .. body];
    }

    public async Task SendAsync(params byte[][] messages) => await _stream.WriteAsync(messages.SelectMany(bytes => bytes).ToArray());

    /// <summary>Returns the types of the responses up to ReadyForQuery or the end, with each SQLSTATE and the transaction status.</summary>
    public async Task<string> CallAsync(params byte[][] messages)
    {
        List<string> seen = [];
        try
        {
            await SendAsync(messages);
            while (seen is not [.., ['Z', _]])
            {
                (char type, byte[] body) = await ReadAsync();
                string text = Encoding.UTF8.GetString(body);
                CancelKey = type == 'K' ? body : CancelKey;
                seen.Add(type switch { 'E' => text.Split("\0C")[1][..5], 'Z' => $"Z{text}", _ => $"{type}" });
            }
        }
        catch (IOException)
        {
            seen.Add("closed");
        }

        return string.Join(' ', seen);
    }

    /// <summary>Ends the input, and returns everything that the server sends until it closes the connection.</summary>
    public async Task<string> FinishAsync()
    {
        using MemoryStream received = new();
        try
        {
            socket.Client.Shutdown(SocketShutdown.Send);
            await _stream.CopyToAsync(received).WaitAsync(TimeSpan.FromMinutes(1));
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            // The server has reset the connection.
        }

        return Encoding.Latin1.GetString(received.ToArray());
    }

    public async Task<(char Type, byte[] Body)> ReadAsync()
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(90));
        byte[] header = new byte[5];
        await _stream.ReadExactlyAsync(header, timeout.Token);
        byte[] body = new byte[BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1)) - 4];
        await _stream.ReadExactlyAsync(body, timeout.Token);
        return ((char)header[0], body);
    }

    public void Dispose() => socket.Dispose();
}
