using System.CommandLine;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Cli.Output;
using Cairn.Cli.Sql;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn sql source</c>: manages the sources that write Kafka's messages into tables.</summary>
/// <param name="connect">Runs an action with a client, and reports its failures.</param>
internal sealed class SourceCommand(Func<ParseResult, Func<TablesClient, Task<int>>, Task<int>> connect)
{
    private const string Route = "sources";

    private readonly Argument<string> _name = new("NAME") { Description = "The name of the source." };
    private readonly Option<bool> _json = new("--json") { Description = "Write JSON as the tables API returns it." };

    public Command Build() => new("source", "Manages sources, which write the messages of Kafka topics into tables.")
    {
        BuildAdd(), BuildList(), BuildStatus(), BuildPause(), BuildResume(), BuildRemove(),
    };

    /// <summary>Distinguishes a server without the routes of sources from a missing source or topic.</summary>
    private static async Task<bool> LacksRoutesAsync(TablesClient client)
    {
        try
        {
            await client.GetAsync(Route, CancellationToken.None);
            return false;
        }
        catch (TablesException refusal)
        {
            return refusal.Status == HttpStatusCode.NotFound;
        }
    }

    private static int WriteMessage(JsonElement response, TextWriter output)
    {
        output.WriteLine(SafeText.Of($"{response.GetProperty("message")}"));
        return ExitCodes.Success;
    }

    private CommandWithExamples BuildAdd()
    {
        const string Example = "cairn sql source add orders --topic orders --table orders --brokers";
        CommandWithExamples command = new(
            "add",
            "Connects a topic of JSON messages to a table, or replaces all connection settings of a source.",
            [
                new("Read a topic from its beginning", $"{Example} kafka1:9092,kafka2:9092"),
                new("See how Debezium's events would be stored", $"{Example} kafka1:9092 --format debezium --dry-run"),
                new("Take the key and the time from fields", $"{Example} kafka1:9092 --key order_id --time created:ms"),
                new(
                    "Use TLS and SASL",
                    $"{Example} kafka1:9093 --tls --sasl-username cairn --sasl-password-file password.txt"),
            ])
        {
            Notes = "Only an administrator of the store may add a source; an API key is not sufficient. "
                + "The files are read on this machine, and the server stores their contents encrypted. "
                + "An existing source keeps its mapping, unless one of --format, --key, --time, --delete and --metadata is given.",
            FindRefusal = flag => flag == "--sasl-password"
                ? "other users can see a command line, so use --sasl-password-file"
                : null,
        };
        command.Add(_name);
        SourceOptions options = new(command);
        return SetAction(command, Write, async (parsed, client) =>
        {
            try
            {
                if (options.NeedsMappings(parsed)
                    && !(await client.GetAsync(Route, CancellationToken.None)).TryGetProperty("formats", out _))
                {
                    throw new TablesException("This server's release supports neither mappings nor a dry run. Upgrade it.");
                }

                return await client.CallAsync(HttpMethod.Put, GetPath(parsed), await options.ReadAsync(parsed));
            }
            catch (TablesException refusal) when (refusal.Status == HttpStatusCode.Forbidden && client.HasKey)
            {
                throw new TablesException(
                    $"{refusal.Message}\nThis command used {SqlCommand.KeyVariable}. Unset it, and set "
                    + "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to the credentials of an administrator.");
            }
        });

        static int Write(JsonElement response, TextWriter output)
        {
            SourceText.WriteAdded(response, output);
            return ExitCodes.Success;
        }
    }

    private CommandWithExamples BuildList()
    {
        CommandWithExamples command = new(
            "list",
            "Lists the sources with their state, lag and errors.",
            [new("List all sources", "cairn sql source list")]);
        return SetAction(command, Write, (_, client) => client.GetAsync(Route, CancellationToken.None));

        static int Write(JsonElement response, TextWriter output)
        {
            SourceText.WriteList(response, output);
            return ExitCodes.Success;
        }
    }

    private CommandWithExamples BuildStatus()
    {
        CommandWithExamples command = new(
            "status",
            "Shows a source, and the node, offset and lag of each partition.",
            [new("Read the lag in a script", "cairn sql source status orders --json | jq .lag")])
        {
            Notes = $"The exit code is {ExitCodes.Findings} if the source is failing or stopped.",
        };
        command.Add(_name);
        return SetAction(command, Write, (parsed, client) => client.GetAsync(GetPath(parsed), CancellationToken.None));

        static int Write(JsonElement source, TextWriter output)
        {
            SourceText.WriteStatus(source, output);
            bool hasProblem = source.GetProperty("state").GetString() is "failing" or "stopped";
            return hasProblem ? ExitCodes.Findings : ExitCodes.Success;
        }
    }

    private CommandWithExamples BuildPause()
    {
        CommandWithExamples command = new(
            "pause",
            "Pauses a source. Resume it before Kafka deletes the unread messages.",
            [new("Pause a source", "cairn sql source pause orders")]) { _name };
        return SetAction(
            command, WriteMessage, (parsed, client) => client.CallAsync(HttpMethod.Post, $"{GetPath(parsed)}/pause"));
    }

    private CommandWithExamples BuildResume()
    {
        Option<string?> start = new("--start")
        {
            Description = "Where to continue in the partitions that stopped the source: earliest, latest, a time such "
                + "as 2026-01-31T08:00:00Z, or current, which keeps the table's offsets.",
            HelpName = "position",
        };
        CommandWithExamples command = new(
            "resume",
            "Resumes a paused or stopped source.",
            [
                new("Continue after a pause", "cairn sql source resume orders"),
                new("Accept that Kafka has deleted unread messages", "cairn sql source resume orders --start earliest"),
            ]) { _name, start };
        return SetAction(command, WriteMessage, (parsed, client) =>
        {
            JsonObject body = parsed.GetValue(start) is { } position ? new() { ["start"] = position } : [];
            return client.CallAsync(HttpMethod.Post, $"{GetPath(parsed)}/resume", body);
        });
    }

    private CommandWithExamples BuildRemove()
    {
        CommandWithExamples command = new(
            "remove",
            "Removes a source. Its table keeps the rows and the offsets.",
            [new("Remove a source", "cairn sql source remove orders")]) { _name };
        return SetAction(
            command, WriteMessage, (parsed, client) => client.CallAsync(HttpMethod.Delete, GetPath(parsed)));
    }

    private string GetPath(ParseResult parsed)
    {
        // These names would disappear from the URL, which would then select another route.
        string name = parsed.GetRequiredValue(_name);
        if (name is "" or "." or "..")
        {
            throw new UsageException("NAME: expected the name of a source, such as orders");
        }

        return $"{Route}/{Uri.EscapeDataString(name)}";
    }

    /// <param name="command">Also gets the option --json.</param>
    /// <param name="write">Writes the response as text, and returns the exit code.</param>
    /// <param name="send">Sends the request.</param>
    private CommandWithExamples SetAction(
        CommandWithExamples command,
        Func<JsonElement, TextWriter, int> write,
        Func<ParseResult, TablesClient, Task<JsonElement>> send)
    {
        command.Add(_json);
        command.SetAction((parsed, _) => connect(parsed, async client =>
        {
            JsonElement response;
            try
            {
                response = await send(parsed, client);
            }
            catch (TablesException refusal) when (refusal.Status == HttpStatusCode.NotFound)
            {
                if (await LacksRoutesAsync(client))
                {
                    throw new TablesException("This server's release does not support Kafka sources. Upgrade it.");
                }

                throw;
            }

            if (!parsed.GetValue(_json))
            {
                return write(response, Console.Out);
            }

            // Encoding the response again escapes all characters that could control a terminal.
            Console.WriteLine(JsonObject.Create(response));
            return write(response, TextWriter.Null);
        }));
        return command;
    }
}
