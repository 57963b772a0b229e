using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using Cairn.Benchmarks.Measurement;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Benchmarks.Policy;

/// <summary>What it takes to decide whether a request is allowed.</summary>
/// <remarks>
/// Method: in each row the last of all statements allows, so that none is spared. Statements are spread over as many
/// policies as the size limit asks for, as with a user in many groups.
/// </remarks>
internal static class PolicyArea
{
    private const int StatementCount = 1_000;
    private const int RoundCount = 25;
    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(12);
    private static readonly Identity User = new(IdentityKind.User, "alice");

    private static bool s_isMissed;

    public static int Run(string[] args)
    {
        Console.WriteLine(MachineDescription.Read());
        Console.WriteLine($"\n{"request",-58} {"us",9} {"bytes",7} {"bar",7}");
        var context = new RequestFromAddress(IPAddress.Parse("203.0.113.7"));
        var request = new AccessRequest(User, "s3:GetObject", "bucket-0999", "photos/2030/cat.jpg") { Context = context };

        Measure("of root", 0.05, new AccessRequest(new Identity(IdentityKind.Root, "key"), "s3:GetObject", "b", "k"));
        Measure("against the policy readonly", 1, With(request, [BuiltInPolicies.Find("readonly")!]));
        Measure("against 1,000 statements, each on its bucket", 50, With(request, Read(
            index => Write($"bucket-{index:D4}/*"))));
        Measure("against 1,000 statements, each with a range of addresses", 500, With(request, Read(
            index => Write("*", WriteRange(index == StatementCount - 1 ? "203.0.113.0/24" : $"10.{index % 256}.0.0/16")))));
        Measure("against 1,000 statements, each with the name of the user", 1_000, With(
            request with { Key = "alice/999/cat.jpg" }, Read(index => Write($"bucket-0999/${{aws:username}}/{index}/*"))));
        Measure("against 20 KB of wildcards made to be slow", 10_000, With(
            request with { Key = new string('a', 1_000) }, [Parse([Write(string.Join(
                "\",\"arn:aws:s3:::", Enumerable.Repeat("*a*a?a*b*", 800).Append("*")))])]));
        return s_isMissed ? 1 : 0;
    }

    private static AccessRequest With(AccessRequest request, IReadOnlyList<PolicyDocument> policies) =>
        request with { Policies = new CallerPolicies(policies) };

    private static string Write(string resource, string condition = "") =>
        $"{{\"Effect\":\"Allow\",\"Action\":\"s3:Get*\",\"Resource\":[\"arn:aws:s3:::{resource}\"],\"Condition\":{{{condition}}}}}";

    private static string WriteRange(string range) => $"\"IpAddress\":{{\"aws:SourceIp\":\"{range}\"}}";

    private static PolicyDocument[] Read(Func<int, string> write) =>
        [.. Enumerable.Range(0, StatementCount).Select(write).Chunk(100).Select(Parse)];

    private static PolicyDocument Parse(string[] statements) => PolicyParser.ParseIdentityPolicy(
        "p",
        PolicyKind.Identity,
        Encoding.UTF8.GetBytes($"{{\"Version\":\"2012-10-17\",\"Statement\":[{string.Join(',', statements)}]}}"),
        out var problem) ?? throw new InvalidOperationException(problem);

    private static void Measure(string name, double barUs, AccessRequest request)
    {
        var warmUp = Stopwatch.StartNew();
        var calls = 0;
        while (warmUp.ElapsedMilliseconds < 250 || calls < 60)
        {
            Decide(request);
            calls++;
        }

        calls = (int)Math.Max(1, calls * RoundTime / warmUp.Elapsed);
        var rounds = new List<double>(RoundCount);
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < RoundCount; round++)
        {
            // Of the processor: a busy machine takes the clock of the wall with it.
            var began = Environment.CpuUsage.TotalTime;
            for (var call = 0; call < calls; call++)
            {
                Decide(request);
            }

            rounds.Add((Environment.CpuUsage.TotalTime - began).TotalMicroseconds / calls);
        }

        allocated = (GC.GetAllocatedBytesForCurrentThread() - allocated) / ((long)calls * RoundCount);
        rounds.Sort();
        var median = rounds[RoundCount / 2];
        s_isMissed |= median > barUs;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-58} {median,9:F3} {allocated,7} {barUs,7} {(median <= barUs ? "met" : "MISSED")}"));
    }

    private static void Decide(in AccessRequest request)
    {
        if (AccessRules.Evaluate(request) != AccessVerdict.Allowed)
        {
            throw new InvalidOperationException("The last statement should have allowed it.");
        }
    }
}
