using System.Security.Cryptography;

namespace Cairn.Cluster.Security;

/// <summary>
/// A value that is read from a set of files. The files are checked when the value is needed, and reloaded if they have
/// changed.
/// </summary>
/// <remarks>
/// Purpose: certificates and passwords are renewed while the node runs. The check compares contents and not
/// modification times, because a file may be a symbolic link, as in a container, whose own time does not change.
/// Failure: while the files are being replaced, they may not match each other. The previous value stays in use until
/// they do.
/// Concurrency: thread-safe.
/// </remarks>
public sealed class RenewedFiles<T>
    where T : class
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<string> _paths;
    private readonly Func<T> _read;
    private readonly Action<string> _report;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private byte[] _stamp = [];
    private string? _problem;
    private T _current;
    private long? _lookedAt;

    /// <param name="paths">The files, which must be small.</param>
    /// <param name="read">
    /// Reads all the files. It throws CertificateException, InvalidDataException or IOException if they cannot be used.
    /// </param>
    /// <param name="report">Receives the reason why changed files cannot be used.</param>
    /// <param name="time">Limits the checks to one per second.</param>
    /// <param name="known">
    /// The value from an earlier read, or a placeholder. If it is null, the files are read now.
    /// </param>
    /// <exception cref="CertificateException">The files cannot be used.</exception>
    public RenewedFiles(IReadOnlyList<string> paths, Func<T> read, Action<string> report, TimeProvider time, T? known = null)
    {
        ArgumentNullException.ThrowIfNull(read);
        ArgumentNullException.ThrowIfNull(time);
        _paths = paths;
        _read = read;
        _report = report;
        _time = time;
        if (known is null)
        {
            _stamp = ReadStamp();
        }

        _current = known ?? read();
        _lookedAt = known is null ? time.GetTimestamp() : null;
    }

    public T Current
    {
        get
        {
            lock (_gate)
            {
                if (_lookedAt is not { } lookedAt || _time.GetElapsedTime(lookedAt) >= LookPeriod)
                {
                    _lookedAt = _time.GetTimestamp();
                    Look();
                }

                return _current;
            }
        }
    }

    /// <summary>Why the current contents of the files are not in use, or null if they are.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _problem;
            }
        }
    }

    private void Look()
    {
        byte[] stamp = ReadStamp();
        if (stamp.AsSpan().SequenceEqual(_stamp))
        {
            // The files may have been missing or different in the meantime, so clear any problem from that time.
            _problem = null;
            return;
        }

        try
        {
            _current = _read();
            _stamp = stamp;
            _problem = null;
        }
        catch (Exception failure) when (failure is CertificateException or InvalidDataException or IOException
            or UnauthorizedAccessException)
        {
            // Every check retries the read, because the problem may be a file's permissions and not its contents.
            if (failure.Message != _problem)
            {
                _problem = failure.Message;
                _report(failure.Message);
            }
        }
    }

    private byte[] ReadStamp()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (string path in _paths)
        {
            try
            {
                hash.AppendData(SHA256.HashData(File.ReadAllBytes(path)));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A missing file may appear later. The read that follows reports what is wrong.
                hash.AppendData([0]);
            }
        }

        return hash.GetHashAndReset();
    }
}
