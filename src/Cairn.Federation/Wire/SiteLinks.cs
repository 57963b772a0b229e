using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;

namespace Cairn.Federation.Wire;

/// <summary>Calls other sites, over one link for each of their addresses.</summary>
/// <remarks>
/// Failure: IOException, with a sentence for the operator; the call may or may not have happened. Without a connection it comes at
/// once. Concurrency: any caller.
/// </remarks>
internal sealed class SiteLinks(SiteContext site, Membership members, Traffic traffic, Func<NodeAddress, NodeLink> connect)
    : IAsyncDisposable
{
    /// <summary>Only for a site that hangs: a link that is silent ends its calls long before.</summary>
    private static readonly TimeSpan LongestCall = TimeSpan.FromHours(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeAddress, NodeLink> _links = [];

    public bool IsConnected(SiteMember to) => members.AddressesOf(to).Any(address => LinkTo(address).IsConnected);

    /// <summary>Whether it is too early to call a site or to report it as unreachable, because its links have only just started.</summary>
    public bool IsStarting(IEnumerable<NodeAddress> addresses)
    {
        NodeLink[] links = [.. addresses.Select(LinkTo)];
        return links.Any(link => link.IsStarting) && !links.Any(link => link.IsConnected);
    }

    /// <summary>Returns the wire version that all nodes of a site support, or 0 if it is unknown.</summary>
    public byte GetVersion(SiteMember other)
    {
        // Release 0.3.0 announces no version, and no earlier release gets past the handshake.
        return members.FindHeard(other.Id) is { } heard
            ? Math.Max(heard.Greeting.From.Wire ?? 0, ProtocolRange.OldestSupported)
            : other.Wire ?? 0;
    }

    /// <summary>Returns the problem and its remedy if every responding node of a site is too old, or null.</summary>
    public string? FindUnsupported(SiteMember other) =>
        !IsConnected(other) && members.AddressesOf(other).Any(address => LinkTo(address).IsPeerUnsupported)
            ? DescribeUnsupported($"Site {other.Name}")
            : null;

    /// <summary>The site has just been heard of: connect now instead of after the pause.</summary>
    public void Hurry(SiteMember to)
    {
        foreach (NodeLink link in IsConnected(to) ? [] : members.AddressesOf(to).Select(LinkTo))
        {
            link.Hurry();
        }
    }

    public ValueTask<Parcel<TAnswer>> CallAsync<TRequest, TAnswer>(
        SiteMember to, SiteCall<TRequest, TAnswer> call, Parcel<TRequest> request, CancellationToken cancellationToken)
    {
        if (FindUnsupported(to) is { } problem)
        {
            throw new IOException(problem);
        }

        NodeLink[] links = [.. members.AddressesOf(to).Select(LinkTo)];
        return links.Length == 0
            ? throw new IOException($"Site {to.Name} has no address.")
            : CallAsync(Array.Find(links, link => link.IsConnected) ?? links[0], to, call, request, cancellationToken);
    }

    /// <summary>Greets whoever answers at an address, who is a member afterwards.</summary>
    public async ValueTask GreetAsync(NodeAddress address, CancellationToken cancellationToken)
    {
        NodeLink link = LinkTo(address);
        if (link.IsPeerUnsupported)
        {
            throw new IOException(DescribeUnsupported($"The site at {address}"));
        }

        await CallAsync(link, null, SiteCalls.Hello, new SiteCalls.Nothing(), cancellationToken);
    }

    /// <summary>Closes the links to all other addresses.</summary>
    public async ValueTask KeepOnlyAsync(IEnumerable<NodeAddress> wanted)
    {
        NodeLink[] spare;
        lock (_gate)
        {
            spare = [.. _links.Values.ExceptBy(wanted, link => link.Address)];
            Array.ForEach(spare, link => _links.Remove(link.Address));
        }

        foreach (NodeLink link in spare)
        {
            await link.DisposeAsync();
        }
    }

    public ValueTask DisposeAsync() => KeepOnlyAsync([]);

    private static string DescribeUnsupported(string subject) =>
        $"{subject} runs a release before 0.3.0, so nothing is replicated with it. "
        + "Upgrade all nodes of that site. It then receives the changes that it has missed.";

    private NodeLink LinkTo(NodeAddress address)
    {
        lock (_gate)
        {
            if (!_links.TryGetValue(address, out NodeLink? link))
            {
                _links[address] = link = connect(address);
                link.Start();
            }

            return link;
        }
    }

    private async ValueTask<Parcel<TAnswer>> CallAsync<TRequest, TAnswer>(
        NodeLink link, SiteMember? to, SiteCall<TRequest, TAnswer> call, Parcel<TRequest> request, CancellationToken cancellationToken)
    {
        Envelope sent = new(
            await members.GreetAsync(to?.Id ?? 0, cancellationToken) with
            {
                Receipt = call.HasReceipts && to is not null ? members.WriteReceipt(to) : null,
            },
            JsonSerializer.SerializeToUtf8Bytes(request.Body, call.Request),
            request.Runs);
        Frame frame = Frame.To(ServiceNumbers.Sites, call.Operation);
        int saved = sent.WriteTo(frame, to is not null && traffic.Compresses(to));
        if (to is not null && request.Runs.Count > 0)
        {
            traffic.NoteSent(to, frame.PayloadLength, saved);
        }

        Envelope answer = await SendAsync(link, call.Lane, frame, cancellationToken);
        string? refusal = await members.AdmitAsync(answer.Greeting, call.AllowsRestored, sent.Greeting.Standing, cancellationToken);

        // A request that was long on its way shows an old standing, as one of a restored site does.
        bool isOvertaken = refusal is null && answer.Greeting.Standing.IsBehind(site.Id, sent.Greeting.Standing.Burials);
        string? refused = isOvertaken && answer.Greeting.Refusal is not null
            ? "The other site rejected a request that was out of date when it arrived."
            : answer.Greeting.Refusal;
        return (refused ?? refusal) is { } problem
            ? throw new IOException(problem)
            : new Parcel<TAnswer>(
                JsonSerializer.Deserialize(answer.Body.Span, call.Answer) ?? throw new InvalidDataException("The response is empty."),
                answer.Runs);
    }

    private async ValueTask<Envelope> SendAsync(NodeLink link, SiteLane lane, Frame request, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(LongestCall, site.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using CallReply reply =
                await (lane == SiteLane.Calls ? link.CallAsync(request, either.Token) : link.CallAsync(request, (uint)lane, either.Token));
            return reply.IsOk ? Envelope.Read(reply.Payload) : throw new IOException(reply.Status switch
            {
                CallStatus.Lost => link.Problem?.Contains($"{link.Address}", StringComparison.Ordinal) == true
                    ? link.Problem
                    : $"{link.Address} cannot be reached: {link.Problem ?? "the connection broke"}",
                CallStatus.Busy => $"{link.Address} is starting or overloaded.",
                CallStatus.Unknown => $"{link.Address} is not a site port, or the site runs an older version.",
                _ => $"{link.Address} could not handle a call. See its log for the cause.",
            });
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"{link.Address} did not respond to a call.");
        }
    }
}
