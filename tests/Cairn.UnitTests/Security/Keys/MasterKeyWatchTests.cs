using Cairn.Objects;
using Cairn.Objects.Jobs;
using Cairn.Security.Keys;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

/// <summary>Method: the store of a node alone in the simulator; its file is a text that the test changes between looks.</summary>
public sealed class MasterKeyWatchTests
{
    private const string Other = "other:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    [Fact]
    public void A_key_is_made_once_and_never_again_after_its_first_use() => StoreFixture.RunSeed(
        async store =>
        {
            TextSource file = new();
            TestNode node = new(store, file);
            await node.Watch.LookAsync(default);
            string made = file.Text!;
            string name = node.Keys.Current!;
            Assert.Equal(["Made"], node.Told("Made", "Missing"));

            // Nothing needs a key that was never used, so a lost one may be replaced.
            file = new TextSource();
            node = new TestNode(store, file);
            await node.Watch.LookAsync(default);
            Assert.NotEqual(made, file.Text);
            Assert.NotEqual(name, node.Keys.Current);
            name = node.Keys.Current!;
            Assert.Equal(ObjectError.None, await node.Keys.PrepareAsync(name, default));

            made = file.Text!;
            file = new TextSource();
            node = new TestNode(store, file);
            await node.Watch.LookAsync(default);
            await node.Watch.LookAsync(default);
            Assert.Null(file.Text);
            Assert.Null(node.Keys.Current);
            Assert.Equal(["Missing"], node.Told("Made", "Missing"));

            file.Text = Other;
            await node.Watch.LookAsync(default);
            Assert.Equal(["Missing", "Missing"], node.Told("Missing"));
            file.Text = made;
            await node.Watch.LookAsync(default);
            Assert.Equal(name, node.Keys.Current);
            Assert.Equal(["Missing", "Missing"], node.Told("Missing"));
        },
        seed: 1);

    [Fact]
    public void No_key_is_made_while_the_drives_cannot_tell_whether_there_was_one() => StoreFixture.RunSeed(
        async store =>
        {
            TextSource file = new();
            TestNode node = new(store, file);
            Array.ForEach(store.Drives, drive => drive.IsOffline = true);
            await node.Watch.LookAsync(default);
            Assert.Null(file.Text);
            Array.ForEach(store.Drives, drive => drive.IsOffline = false);
            await node.Watch.LookAsync(default);
            Assert.NotNull(file.Text);
        },
        seed: 1);

    [Fact]
    public void A_damaged_file_is_neither_replaced_nor_taken() => StoreFixture.RunSeed(
        async store =>
        {
            TextSource file = new() { Text = "half a li" };
            TestNode node = new(store, file);
            await node.Watch.LookAsync(default);
            Assert.Equal("half a li", file.Text);
            Assert.Equal(["NoKey"], node.Told("NoKey", "Made", "NotMade"));
            Assert.Contains("line 1", node.Keys.GetReport().Problem, StringComparison.Ordinal);

            file.Text = Other;
            await node.Watch.LookAsync(default);
            Assert.Equal(("other", null), (node.Keys.Current, node.Keys.GetReport().Problem));
            file.Text = "";
            await node.Watch.LookAsync(default);
            Assert.Equal("other", node.Keys.Current);
            Assert.Equal(["Stale"], node.Told("Stale", "Made"));
        },
        seed: 1);

    /// <summary>A node after its start.</summary>
    private sealed class TestNode : ILogger
    {
        private readonly List<string> _events = [];

        public TestNode(StoreFixture store, TextSource file)
        {
            Keys = new MasterKeyring(store.Environment);
            Keys.Follow(store.Store.Documents);
            ClusterJobs jobs = new(store.Store, "node", static () => [], store.Environment.Time);
            MasterKeyRotation rotation = new(store.Store, store.Environment.Time);
            Watch = new MasterKeyWatch(file, Keys, rotation, jobs, store.Environment, this);
        }

        public MasterKeyring Keys { get; }

        public MasterKeyWatch Watch { get; }

        public string[] Told(params string[] names) => [.. _events.Where(names.Contains)];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _events.Add(eventId.Name!);
    }

    /// <summary>A file in memory.</summary>
    private sealed class TextSource : IMasterKeySource
    {
        private IReadOnlyList<MasterKey> _keys = [];

        /// <summary>Null: there is no file.</summary>
        public string? Text { get; set; }

        public string Name => "file";

        public (IReadOnlyList<MasterKey> Keys, string? Problem) Look()
        {
            try
            {
                _keys = Text is null ? _keys : MasterKeyText.Parse(Text);
                return (_keys, null);
            }
            catch (InvalidDataException problem)
            {
                return (_keys, problem.Message);
            }
        }

        public string? Make(string text)
        {
            Assert.Null(Text);
            Text = text;
            return null;
        }
    }
}
