using Cairn.Objects.Engine;
using Cairn.UnitTests.Primitives;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Workers and clients compete for one modelled resource, such as the processors or a link.</summary>
public sealed class ClientGuardTests
{
    [Theory]
    [InlineData(0.2, 1, 20_000)]
    [InlineData(0.2, 4, 20_000)]
    [InlineData(0.2, 1, 450)]
    [InlineData(0.5, 1, 20_000)]
    public void Clients_that_want_everything_lose_about_the_share(double share, int nodes, int capacity)
    {
        Bottleneck link = new(nodes, capacity) { Share = share };
        link.Run(seconds: 15);
        (double clients, double work) = link.Run(seconds: 40);
        Assert.InRange(clients, 0.92 - share, 1);
        Assert.InRange(work, 0.65 * share, 1);
    }

    [Theory]
    [InlineData(0, 0.99)]
    [InlineData(0.00001, 0.99)]
    [InlineData(0.1, 0.83)]
    public void Work_takes_what_clients_leave(double demand, double least)
    {
        Bottleneck link = new(1, 20_000);
        link.Run(seconds: 5);
        link.Demand = demand;
        link.Run(seconds: 3);
        Assert.InRange(link.Run(seconds: 20).Work, least, 1.01);
    }

    [Fact]
    public void Clients_are_protected_within_two_seconds()
    {
        Bottleneck link = new(1, 20_000) { Demand = 0 };
        link.Run(seconds: 5);
        link.Demand = 1;
        link.Run(seconds: 2);
        Assert.InRange(link.Run(seconds: 2).Clients, 0.7, 1);
    }

    [Fact]
    public void Clients_on_a_slow_link_are_protected_before_much_work_is_done()
    {
        Bottleneck link = new(1, 40) { MaxWork = 0.5 };
        link.Run(seconds: 15);
        Assert.InRange(link.Run(seconds: 30).Clients, 0.65, 1);
    }

    [Fact]
    public void Work_that_a_scheduler_holds_at_its_share_is_not_slowed_again()
    {
        Bottleneck disk = new(1, 450) { MaxWork = 0.2 };
        Assert.InRange(disk.Run(seconds: 120).Work, 0.19, 0.21);
    }

    /// <summary>Shares its capacity equally among four clients and the workers that do not wait.</summary>
    private sealed class Bottleneck
    {
        private const int StepsPerSecond = 500;

        private readonly HandTime _time = new();
        private readonly Random _random = new(1);
        private readonly Worker[] _workers;
        private readonly double _capacityPerStep;
        private double _clients;

        public Bottleneck(int nodes, int capacity)
        {
            _capacityPerStep = (double)capacity / StepsPerSecond;
            ClientGuard[] guards =
                [.. Enumerable.Range(0, nodes).Select(_ => new ClientGuard(_time, () => Math.Floor(_clients / nodes)))];
            _workers = [.. Enumerable.Range(0, 32).Select(number => new Worker(guards[number % nodes]))];
        }

        public double Share { get; init; } = 0.2;

        /// <summary>The part of the capacity that the workers can get.</summary>
        public double MaxWork { get; init; } = 1;

        /// <summary>The part of the capacity that the clients ask for.</summary>
        public double Demand { get; set; } = 1;

        /// <returns>The parts of the capacity that each side has used.</returns>
        public (double Clients, double Work) Run(int seconds)
        {
            int steps = seconds * StepsPerSecond;
            (double Clients, double Work) used = default;
            for (int step = 0; step < steps; step++)
            {
                _time.Advance(TimeSpan.FromSeconds(1.0 / StepsPerSecond));
                DateTimeOffset now = _time.GetUtcNow();
                Worker[] active = Array.FindAll(_workers, worker => worker.IsActive(now));
                double clients = Math.Min(Demand, Math.Max(1 - MaxWork, 4.0 / (4 + active.Length)));
                double work = active.Length == 0 ? 0 : 1 - clients;
                used = (used.Clients + (clients / steps), used.Work + (work / steps));
                _clients += clients * _capacityPerStep * 2 * _random.NextDouble();
                foreach (Worker worker in active)
                {
                    worker.Advance(work * _capacityPerStep * 2 * _random.NextDouble() / active.Length, Share);
                }
            }

            return used;
        }
    }

    private sealed class Worker(ClientGuard guard)
    {
        private double _done;
        private double? _place;
        private DateTimeOffset _wakesAt;

        public bool IsActive(DateTimeOffset now)
        {
            if (_place is { } place && now >= _wakesAt)
            {
                _wakesAt = now + guard.FindWait(place);
                _place = _wakesAt == now ? null : place;
            }

            return _place is null;
        }

        public void Advance(double units, double share)
        {
            _done += units;
            if (_done >= 1)
            {
                _place = guard.Charge(_done, share);
                _done = 0;
            }
        }
    }
}
