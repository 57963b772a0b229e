using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin clock</c>: confirms the time of a store that has been off for long.</summary>
internal static class ClockCommand
{
    public static Command Build()
    {
        CommandWithExamples confirm = new(
            "confirm",
            "Confirms that the store's clock is right, so that locks and lifecycle rules expire by it.",
            [new("Through any node", "cairn admin clock confirm --endpoint http://node1:9000")])
        {
            Notes = "A store that starts more than 180 days after its last recorded time holds back expiry, because its clock may be "
                + "wrong. 'cairn admin verdict' shows both dates. If the clock is wrong, correct it instead.",
        };
        AdminAction.Set(confirm, "admin clock confirm", async (_, endpoint, cancellationToken) =>
        {
            using AdminClient client = new(endpoint);
            await client.ConfirmClockAsync(cancellationToken);
            Console.WriteLine("The time is confirmed. Locks and lifecycle rules expire by the store's clock.");
            return ExitCodes.Success;
        });
        return new Command("clock", "Confirms the store's time after a long shutdown.") { confirm };
    }
}
