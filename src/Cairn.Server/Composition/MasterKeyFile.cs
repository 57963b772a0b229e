using System.Text;
using Cairn.Cluster.Security;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Security.Keys;
using Cairn.Server.Options;

namespace Cairn.Server.Composition;

/// <summary>Master keys from the file or the variable that the configuration names.</summary>
internal sealed class MasterKeyFile(ServerModel model) : IMasterKeySource
{
    private readonly string _path = model.MasterKeyFile;
    private RenewedFiles<IReadOnlyList<MasterKey>>? _file;

    public string Name => model.MasterKey is null ? _path : ServerSettings.MasterKey.EnvironmentName;

    public (IReadOnlyList<MasterKey> Keys, string? Problem) Look()
    {
        if (model.MasterKey is not null || (_file is null && !IsExpected()))
        {
            return (model.MasterKey is { } given ? [given] : [], null);
        }

        _file ??= new RenewedFiles<IReadOnlyList<MasterKey>>([_path], Read, static _ => { }, TimeProvider.System, known: []);
        IReadOnlyList<MasterKey> keys = _file.Current;
        return (keys, _file.Problem);
    }

    public string? Make(string text)
    {
        // All nodes of a cluster need the same keys.
        if (model.Topology.IsDistributed)
        {
            return "";
        }

        try
        {
            string folder = Directory.CreateDirectory(Path.GetDirectoryName(_path)!).FullName;
            if (SecretFolder.FindProblem(folder, model.Topology.AsGiven.Select(model.GetDrivePath)) is { } problem)
            {
                return problem;
            }

            SecretFile.TryCreate(_path, Encoding.UTF8.GetBytes(text));
            _file = null; // The next look is due at once.
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"{_path} cannot be written ({AccessAdvice.Explain(failure).TrimEnd('.')})";
        }
    }

    /// <summary>A file by default need not be there. One that is there must be right.</summary>
    private bool IsExpected() => model.IsMasterKeyFileGiven || PathStatus.IsEntry(_path);

    private IReadOnlyList<MasterKey> Read()
    {
        try
        {
            return MasterKeyText.Parse(File.ReadAllText(_path));
        }
        catch (InvalidDataException problem)
        {
            throw new InvalidDataException($"{_path}: {problem.Message}");
        }
    }
}
