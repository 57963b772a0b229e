using Cairn.Drives.Mounting;
using Cairn.Primitives.Scheduling;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Persistence;

/// <summary>Saves the keys that are derived from the root password, so that the next password needs no old one.</summary>
/// <remarks>See: docs/design/secrets-at-rest.md, docs/formats/drive.md.</remarks>
internal sealed class SpareKeyFile
{
    private const int KeyDigits = 64;

    /// <summary>A password has about one key for each node that creates accounts, so this covers many changes.</summary>
    private const int MaxEarlierKeys = 256;

    private readonly AsyncLock _gate = new();
    private readonly List<string> _present = [];
    private readonly ServerModel _model;
    private readonly ILogger _logger;
    private readonly string _folder;
    private readonly bool _isOnDrives;
    private readonly SecretCopies _home;
    private readonly SecretCopies _elsewhere;

    private string[] _earlier = [];

    /// <param name="model">The node's settings.</param>
    /// <param name="store">The store's ID. Several stores may share a state folder.</param>
    /// <param name="drives">The paths of the open drives.</param>
    /// <param name="logger">Receives the warnings.</param>
    public SpareKeyFile(ServerModel model, string store, IEnumerable<string> drives, ILogger logger)
    {
        _model = model;
        _logger = logger;
        _folder = Path.GetDirectoryName(model.CredentialsFile)!;
        _isOnDrives = model.Container?.IsPersistent(_folder) == false;
        string name = SecretCopies.SpareKeyPrefix + store;
        SecretCopies inFolder = new([Path.Join(_folder, name)], TimeProvider.System);
        var onDrives = SecretCopies.OnDrives(model.Container is null ? [] : drives, name, TimeProvider.System);
        _home = _isOnDrives ? onDrives : inFolder;
        _elsewhere = _isOnDrives ? inFolder : onDrives;
    }

    /// <summary>Returns the saved keys, also if the setting has been turned off since.</summary>
    public async Task<byte[][]> OpenAsync()
    {
        if (_model.HasSpareKey && _isOnDrives)
        {
            PersistenceLog.SpareKeyOnDrives(_logger, _folder);
        }

        void Warn(string file) => PersistenceLog.SavedSecretDamaged(_logger, file);
        string[] texts = [.. await _home.ReadAsync(Warn), .. await _elsewhere.ReadAsync()];
        _earlier = [.. texts.SelectMany(text => text.Split('\n')).Where(IsKey).Distinct().Take(MaxEarlierKeys)];
        return [.. _earlier.Select(key => Convert.FromHexString(key))];
    }

    /// <summary>Saves a key of the present password. A failure is only logged, so that users can still sign in.</summary>
    public async Task AddAsync(byte[] key)
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(CancellationToken.None);
        string line = Convert.ToHexString(key);
        if (!_present.Contains(line))
        {
            _present.Add(line);
            await TrySaveAsync();
        }
    }

    /// <summary>Removes the keys that are no longer wanted. Call it only when no secret needs an earlier key.</summary>
    /// <exception cref="IOException">A file could not be removed.</exception>
    public async Task SettleAsync()
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(CancellationToken.None);
        if (_earlier.Length == 0)
        {
            return;
        }

        // An earlier key keeps the previous password valid, which other nodes may still have.
        if (_model is { HasSpareKey: true, Topology.IsDistributed: false } && _present.Count > 0)
        {
            _earlier = [.. _present];
        }

        bool isHomeSettled = _model.HasSpareKey ? await TrySaveAsync() : await _home.TryDeleteAsync();
        if (!isHomeSettled || !await _elsewhere.TryDeleteAsync())
        {
            throw new IOException($"An old spare key cannot be removed. Check the drives, and the owner of {_folder}.");
        }
    }

    private static bool IsKey(string line) => line.Length == KeyDigits && line.All(char.IsAsciiHexDigit);

    private async Task<bool> TrySaveAsync()
    {
        bool isSaved = await _home.TryPutAsync(string.Concat(_present.Union(_earlier).Select(key => key + "\n")));
        if (!isSaved)
        {
            PersistenceLog.SpareKeyNotSaved(_logger, _isOnDrives ? "any drive" : _folder);
        }

        return isSaved;
    }
}
