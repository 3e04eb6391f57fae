namespace Gateway.Cluster.Machines.Twins;

/// <summary>Decides which of two runs of one machine goes on (ADR 52). It acts only on proof that the other one is alive.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="isHeld">An earlier run has yielded to a twin.</param>
internal sealed class TwinRule(MachineRun run, bool isHeld, TimeProvider time)
{
    /// <summary>A killed process leaves one presence, and may have had one more on its way.</summary>
    private const int PresencesOfLivingRun = 3;

    private static readonly TimeSpan BeaconMemory = TimeSpan.FromSeconds(15);

    /// <summary>A twin that yields leaves the control plane, so nothing shows there how long it stays switched on.</summary>
    private static readonly TimeSpan PresenceMemory = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<string> _yielded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RunState _state = isHeld ? RunState.Held : RunState.Starting;
    private (string Place, long At, TimeSpan For)? _seen;
    private (long Run, long Turn, int Count) _presences;

    public MachineRun Run => run;

    public RunState State => _state;

    /// <summary>Completes with the place of the twin when this run must end.</summary>
    public Task<string> Yielded => _yielded.Task;

    /// <summary>Where a twin was seen lately; null if none was.</summary>
    public string? Twin
    {
        get
        {
            lock (_gate) return _seen is { } seen && time.GetElapsedTime(seen.At) < seen.For ? seen.Place : null;
        }
    }

    /// <summary>Ends the search of the start. False if this run must not go on.</summary>
    public bool TryRun()
    {
        lock (_gate)
        {
            if (_state == RunState.Starting) _state = RunState.Running;
            return _state == RunState.Running;
        }
    }

    /// <summary>True if the beacon is a question that is to be answered.</summary>
    public bool Hear(Beacon beacon)
    {
        if (beacon.Run.Id == run.Id) return false;

        // Only an answer to this run cannot be a recording of an earlier one.
        if (beacon.Answers == run.Id) Meet(beacon.Run, beacon.State, $"at the hardware address {beacon.HardwareText}", BeaconMemory);
        return beacon.Answers == 0;
    }

    /// <summary>Called with each presence of this machine that is in the way of this run's.</summary>
    /// <param name="turn">How often that run has found its own presence replaced.</param>
    public void HearPresence(MachineRun other, long turn)
    {
        lock (_gate)
        {
            if (other.Id == 0 || other.Id == run.Id || (other.Id, turn) == (_presences.Run, _presences.Turn)) return;

            _presences = (other.Id, turn, other.Id == _presences.Run ? _presences.Count + 1 : 1);

            // A later run yields before it has shown as many, and all that follows here is an alert.
            if (_presences.Count < (other.IsBefore(run) ? PresencesOfLivingRun : PresencesOfLivingRun - 1)) return;
        }

        Meet(other, RunState.Running, "in the control plane", PresenceMemory);
    }

    // A run that has begun to work beats one that has not, whatever their clocks say.
    private void Meet(MachineRun other, RunState state, string place, TimeSpan memory)
    {
        lock (_gate)
        {
            _seen = (place, time.GetTimestamp(), memory);
            var yields = state == _state ? other.IsBefore(run) : state == RunState.Running;
            if (!yields || _state == RunState.Held) return;

            _state = RunState.Held;
            _yielded.SetResult(place);
        }
    }
}
