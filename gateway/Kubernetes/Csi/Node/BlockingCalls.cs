using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>
/// Runs system calls that a server may block for ever, each on a thread of its own. Until one has returned, further calls for its path are
/// refused. So the retries of the kubelet do not pile up threads.
/// </summary>
internal sealed class BlockingCalls(TimeSpan timeout, TimeProvider time)
{
    private const int ThreadsMax = 512;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _running = [];

    /// <exception cref="RpcException">ABORTED while an earlier call runs; DEADLINE_EXCEEDED if this one takes too long.</exception>
    public async Task<T> RunAsync<T>(string path, Func<T> call)
    {
        lock (_gate)
        {
            if (_running.Count >= ThreadsMax || !_running.Add(path))
                throw CsiErrors.Of(StatusCode.Aborted, "an earlier call still waits for the server");
        }

        try
        {
            return await Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .WaitAsync(timeout, time);
        }
        catch (TimeoutException)
        {
            throw CsiErrors.Of(StatusCode.DeadlineExceeded, "the server does not respond");
        }

        T Run()
        {
            try
            {
                return call();
            }
            finally
            {
                lock (_gate) _running.Remove(path);
            }
        }
    }
}
