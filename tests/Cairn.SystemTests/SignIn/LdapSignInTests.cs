using System.Diagnostics;
using System.Net;
using Cairn.Security.Ldap;

namespace Cairn.SystemTests.SignIn;

/// <summary>Method: the product's own question to a real directory.</summary>
[Trait("suite", "interop")]
public sealed class LdapSignInTests : IAsyncLifetime
{
    private readonly List<string> _reports = [];
    private Slapd _directory = null!;

    public async ValueTask InitializeAsync() => _directory = await Slapd.StartNewAsync();

    public ValueTask DisposeAsync() => _directory.DisposeAsync();

    [Theory]
    [InlineData(LdapProtection.Tls)]
    [InlineData(LdapProtection.StartTls)]
    [InlineData(LdapProtection.None)]
    public async Task User_signs_in_with_his_groups(LdapProtection protection)
    {
        LdapSignIn signIn = Make(protection);
        LdapVerdict alice = await SignInAsync(signIn, "ALICE", "secret of alice");
        Assert.Equal((LdapOutcome.SignedIn, ""), (alice.Outcome, alice.Message));
        Assert.Equal($"uid=alice,{Slapd.People}", alice.User!.Name);
        Assert.Equal([$"uid=alice,{Slapd.People}", $"cn=editors,{Slapd.Groups}"], alice.User.Groups);
        Assert.Equal(["alice"], alice.User.Claims["ldap:username"]);
        Assert.Equal([$"cn=editors,{Slapd.Groups}"], alice.User.Claims["ldap:groups"]);

        LdapVerdict carol = await SignInAsync(signIn, "carol", "secret of carol");
        Assert.Contains($"cn=editors,{Slapd.Groups}", carol.User!.Groups);
        LdapVerdict bob = await SignInAsync(signIn, "bob", "secret of bob");
        Assert.Equal([$"cn=others,{Slapd.Groups}"], bob.User!.Claims["ldap:groups"]);
        Assert.Empty(_reports);
    }

    [Fact]
    public async Task A_user_is_found_below_any_of_several_bases_which_may_overlap()
    {
        LdapSignIn signIn = Make(LdapProtection.None, root: $"{Slapd.Groups};{Slapd.People};{Slapd.People}");
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
    }

    [Fact]
    public Task Wrong_and_unknown_and_empty_and_injected_are_refused_alike() => TryWrongPasswordsAsync();

    /// <returns>How long the slowest refusal took.</returns>
    internal async Task<TimeSpan> TryWrongPasswordsAsync()
    {
        LdapSignIn signIn = Make(LdapProtection.None);
        (string Name, string Password)[] tries =
        [
            ("alice", "secret of bob"), ("nobody", "secret of alice"), ("alice", ""), ("alice", "\0"), ("alice", "\0secret of alice"),
            ("*", "secret of alice"), ("ali*", "secret of alice"), ("alice)(uid=*", "secret of alice"),
            ("*)(|(uid=alice", "secret of alice"), ("", "x"), (new string('a', 2_000), "x"),
        ];
        (LdapVerdict Verdict, TimeSpan Time)[] refusals = await Task.WhenAll(tries.Select(one => MeasureAsync(signIn, one)));
        foreach ((LdapVerdict verdict, TimeSpan time) in refusals)
        {
            Assert.Equal(LdapOutcome.Refused, verdict.Outcome);
            Assert.Equal("The user name or the password is wrong.", verdict.Message);
            Assert.True(time >= TimeSpan.FromMilliseconds(990), $"A refusal was delayed by only {time}.");
        }

        Assert.Empty(_reports);
        return refusals.Max(refusal => refusal.Time);
    }

    /// <summary>CVE-2026-33419: MinIO let passwords be guessed without a limit.</summary>
    [Fact]
    public async Task Guesses_end_and_keep_out_nobody_else()
    {
        LdapSignIn signIn = Make(LdapProtection.None);
        LdapVerdict[] guesses = await Task.WhenAll(Enumerable.Range(0, 15).Select(n => SignInAsync(signIn, "alice", $"guess {n}")));
        Assert.Equal(10, guesses.Count(guess => guess.Outcome == LdapOutcome.Refused));
        Assert.Equal(5, guesses.Count(guess => guess.Outcome == LdapOutcome.TooManyFailures));
        Assert.Equal(LdapOutcome.TooManyFailures, (await SignInAsync(signIn, "Alice ", "secret of alice")).Outcome);
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "bob", "secret of bob")).Outcome);
        Assert.Equal(
            LdapOutcome.SignedIn, (await signIn.SignInAsync("alice", "secret of alice", IPAddress.Parse("10.0.0.7"), default)).Outcome);
    }

    /// <summary>Directories take letters of other widths and styles for the same, too.</summary>
    [Fact]
    public async Task Guesses_end_however_the_name_is_spelled()
    {
        LdapSignIn signIn = Make(LdapProtection.None);
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, Spell(1), "secret of alice")).Outcome);
        LdapVerdict[] guesses = await Task.WhenAll(Enumerable.Range(0, 150).Select(n => signIn.SignInAsync(
            Spell(n), $"guess {n}", new IPAddress([10, 0, 0, (byte)n]), TestContext.Current.CancellationToken)));
        // Those that had begun when the limit was reached are still answered.
        Assert.InRange(guesses.Count(guess => guess.Outcome == LdapOutcome.Refused), 100, 107);
        Assert.Equal(LdapOutcome.TooManyFailures, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "bob", "secret of bob")).Outcome);

        static string Spell(int number) => string.Concat(
            "alice".Select((letter, index) => (number >> index) % 2 == 0 ? letter : (char)(letter - 'a' + '\uff41')));
    }

    [Fact]
    public async Task Many_jobs_with_one_account_get_in_at_once()
    {
        LdapSignIn signIn = Make(LdapProtection.None);
        LdapVerdict[] jobs = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => SignInAsync(signIn, "alice", "secret of alice")));
        Assert.All(jobs, job => Assert.Equal(LdapOutcome.SignedIn, job.Outcome));
    }

    [Fact]
    public async Task Clients_that_hang_up_on_a_slow_directory_have_not_failed()
    {
        LdapSignIn signIn = Make(LdapProtection.None);
        _directory.Freeze();
        using var client = new CancellationTokenSource();
        Task<LdapVerdict>[] tries =
        [
            .. Enumerable.Range(0, 20).Select(_ => signIn.SignInAsync("alice", "secret of alice", IPAddress.Loopback, client.Token)),
        ];
        await client.CancelAsync();
        foreach (Task<LdapVerdict> one in tries)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        }

        _directory.Thaw();
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
    }

    [Theory]
    [InlineData("busy", LdapOutcome.Unavailable)]
    [InlineData("unavailable", LdapOutcome.Unavailable)]
    [InlineData("other", LdapOutcome.Unavailable)]
    [InlineData("unwilling", LdapOutcome.Refused)]
    public async Task Directory_in_trouble_has_not_refused_a_password(string name, LdapOutcome outcome)
    {
        LdapSignIn signIn = Make(LdapProtection.None, root: Slapd.Troubles, filter: "(cn=%s)");
        Assert.Equal(outcome, (await SignInAsync(signIn, name, "secret")).Outcome);
        Assert.Equal(outcome == LdapOutcome.Unavailable ? 1 : 0, _reports.Count);
    }

    [Theory]
    [InlineData(LdapProtection.Tls)]
    [InlineData(LdapProtection.StartTls)]
    public async Task Directory_without_a_trusted_certificate_gets_no_password(LdapProtection protection)
    {
        LdapSignIn signIn = Make(protection, isTrusted: false);
        Assert.Equal(LdapOutcome.Unavailable, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
        Assert.Single(_reports);
    }

    [Fact]
    public async Task Directory_that_is_away_lets_nobody_in_until_it_is_back()
    {
        LdapSignIn signIn = Make(LdapProtection.Tls);
        await _directory.StopAsync();
        for (int times = 0; times < 12; times++)
        {
            Assert.Equal(LdapOutcome.Unavailable, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
        }

        await _directory.StartAsync();
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
        Assert.Equal(2, _reports.Count);
        Assert.EndsWith("is responding again.", _reports[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LdapProtection.Tls)]
    [InlineData(LdapProtection.None)]
    public Task Directory_that_hangs_holds_few_threads_and_lets_callers_go(LdapProtection protection) => CallFrozenAsync(protection);

    /// <returns>How long the callers waited.</returns>
    internal async Task<TimeSpan> CallFrozenAsync(LdapProtection protection)
    {
        LdapSignIn signIn = Make(protection);
        _directory.Freeze();
        int before = CountThreads();
        var clock = Stopwatch.StartNew();
        Task<LdapVerdict>[] tries = [.. Enumerable.Range(0, 30).Select(n => SignInAsync(signIn, $"user{n}", "x"))];
        await Task.Delay(TimeSpan.FromSeconds(1));
        Assert.InRange(CountThreads() - before, 1, 8);
        Assert.All(await Task.WhenAll(tries), verdict => Assert.Equal(LdapOutcome.Unavailable, verdict.Outcome));
        TimeSpan waited = clock.Elapsed;

        _directory.Thaw();
        Assert.Equal(LdapOutcome.SignedIn, (await SignInAsync(signIn, "alice", "secret of alice")).Outcome);
        return waited;
    }

    private static int CountThreads() =>
        Directory.EnumerateDirectories("/proc/self/task").Count(thread => File.ReadAllText($"{thread}/comm").Trim() == "LDAP");

    private static Task<LdapVerdict> SignInAsync(LdapSignIn signIn, string name, string password) =>
        signIn.SignInAsync(name, password, IPAddress.Loopback, TestContext.Current.CancellationToken);

    private static async Task<(LdapVerdict Verdict, TimeSpan Time)> MeasureAsync(LdapSignIn signIn, (string Name, string Password) one)
    {
        var clock = Stopwatch.StartNew();
        return (await SignInAsync(signIn, one.Name, one.Password), clock.Elapsed);
    }

    private LdapSignIn Make(
        LdapProtection protection,
        bool isTrusted = true,
        string root = Slapd.People,
        string filter = "(&(objectClass=inetOrgPerson)(uid=%s))") => new(
        new LdapOptions
        {
            Host = "127.0.0.1",
            Port = protection == LdapProtection.Tls ? _directory.TlsPort : _directory.Port,
            Protection = protection,
            AuthoritiesFile = isTrusted ? _directory.AuthoritiesFile : null,
            LookupName = Slapd.LookupName,
            LookupPassword = Slapd.LookupPassword,
            UserBase = root,
            UserFilter = filter,
            GroupBase = Slapd.Groups,
            GroupFilter = "(&(objectClass=groupOfNames)(member=%d))",
        },
        TimeProvider.System,
        (text, _) => _reports.Add(text));
}
