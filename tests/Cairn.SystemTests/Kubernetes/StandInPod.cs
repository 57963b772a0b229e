using Cairn.Primitives.Scheduling;
using Cairn.SystemTests.Harness;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Starts, probes, restarts and stops the container of one pod, as a kubelet would.</summary>
internal sealed class StandInPod(V1Pod pod, string address, Func<LoggedProcess> start) : IAsyncDisposable
{
    // Like the kubelet, the probes do not verify certificates.
    private static readonly HttpClient Probes = new(new HttpClientHandler
    {
        UseProxy = false,
        ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
    });

    private readonly V1Container _container = pod.Spec.Containers[0];
    private LoggedProcess? _process;
    private Task _run = Task.CompletedTask;
    private volatile V1ContainerStateTerminated? _lastExit;
    private volatile bool _isReady;
    private bool _isStopping;
    private int _starts;

    public V1Pod Pod => pod;

    public string Image => _container.Image;

    public string Log => _process?.Log ?? "";

    /// <summary>Starts the container if it is due, updates the status, and returns whether that has changed.</summary>
    public bool Update(V1PodStatus status)
    {
        if (_run.IsCompleted)
        {
            Assert.Null(_run.Exception);
            Assert.True(_starts == 0 || Image == PodSandbox.BrokenImage, $"{pod.Name()} has crashed:\n{Log}");
            _starts++;
            _process = start();
            _run = SuperviseAsync(_process);
        }

        bool isReady = _isReady && !_process!.Process.HasExited;
        if (status.ContainerStatuses is [var known] && known.Ready == isReady && known.RestartCount == _starts - 1)
        {
            return false;
        }

        status.Phase = "Running";
        status.PodIP = address;
        status.Conditions = [new() { Type = "Ready", Status = isReady ? "True" : "False", LastTransitionTime = DateTime.UtcNow }];
        status.ContainerStatuses =
        [
            new()
            {
                Name = _container.Name,
                Image = Image,
                ImageID = Image,
                Ready = isReady,
                RestartCount = _starts - 1,
                LastState = new() { Terminated = _lastExit },
            },
        ];
        return true;
    }

    /// <summary>Sends SIGTERM once and SIGKILL after the deadline, and returns whether the container has ended.</summary>
    public bool TryStop(DateTime deadline)
    {
        if (_process is not { Process.HasExited: false })
        {
            return true;
        }

        if (DateTime.UtcNow > deadline.ToUniversalTime())
        {
            _process.Process.Kill();
        }
        else if (!_isStopping)
        {
            _isStopping = true;
            try
            {
                ProcessSignals.Send(_process.Process, ProcessSignals.Terminate);
            }
            catch (InvalidOperationException)
            {
                // The process has just ended by itself.
            }
        }

        return false;
    }

    public ValueTask DisposeAsync() => _process?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task SuperviseAsync(LoggedProcess process)
    {
        Task exit = process.Process.WaitForExitAsync();
        await ProbeUntilAsync(_container.StartupProbe, passes: true, exit);
        Task readiness = FollowReadinessAsync(exit);
        await ProbeUntilAsync(_container.LivenessProbe, passes: false, exit);
        await process.DisposeAsync();
        await readiness;
        _lastExit = new() { ExitCode = process.Process.ExitCode, Reason = "Error", Message = process.Log };

        // This is the backoff before a restart.
        await Task.Delay(TimeSpan.FromSeconds(2));
    }

    private async Task FollowReadinessAsync(Task exit)
    {
        while (!exit.IsCompleted)
        {
            await ProbeUntilAsync(_container.ReadinessProbe, passes: true, exit);
            _isReady = true;
            await ProbeUntilAsync(_container.ReadinessProbe, passes: false, exit);
            _isReady = false;
        }
    }

    private async Task ProbeUntilAsync(V1Probe probe, bool passes, Task exit)
    {
        int streak = 0;
        while (!exit.IsCompleted)
        {
            streak = await ProbeAsync(probe) == passes ? streak + 1 : 0;
            if (streak == (passes ? probe.SuccessThreshold : probe.FailureThreshold))
            {
                return;
            }

            await exit.EndsWithinAsync(TimeSpan.FromSeconds(probe.PeriodSeconds!.Value), TimeProvider.System);
        }
    }

    private async Task<bool> ProbeAsync(V1Probe probe)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(probe.TimeoutSeconds!.Value));
        try
        {
            Uri url = new($"{probe.HttpGet.Scheme}://{address}:{probe.HttpGet.Port.Value}{probe.HttpGet.Path}");
            using HttpResponseMessage response = await Probes.GetAsync(url, limit.Token);
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }
}
