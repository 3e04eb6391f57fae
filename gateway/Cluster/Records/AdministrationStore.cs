using System.Text.Json;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>Follows and changes the <see cref="AdministrationRecord"/>. Any thread.</summary>
internal sealed class AdministrationStore : IAsyncDisposable
{
    private readonly IControlPlane _control;
    private readonly TimeProvider _time;
    private readonly ControlWatch _watch;
    private readonly Lock _gate = new();
    private volatile AdministrationRecord _known = new();
    private long _version = -1;

    public AdministrationStore(IControlPlane control, BackgroundLoops loops, ILogger logger)
    {
        (_control, _time) = (control, loops.Time);
        _watch = new ControlWatch(
            control, AdministrationRecord.Key, (view, _) => Task.FromResult(Learn(view.Values.GetValueOrDefault(AdministrationRecord.Key))),
            loops, logger);
    }

    /// <summary>Raised when a newer record is known. Handlers must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>Refuses changes that older gateways could not read.</summary>
    public ClusterFormats? Formats { private get; init; }

    /// <summary>The last known record. It stays in use while the control plane is unreachable.</summary>
    public AdministrationRecord Known => _known;

    /// <summary>False until the control plane has responded once.</summary>
    public bool IsKnown => Volatile.Read(ref _version) >= 0;

    /// <exception cref="JsonException">The text is not a valid record.</exception>
    public static AdministrationRecord Parse(string json) =>
        JsonSerializer.Deserialize(json, ClusterJson.TypeWithDefaults<AdministrationRecord>()) ?? throw new JsonException("it is empty");

    /// <param name="value">Null if the key is absent.</param>
    /// <exception cref="ControlPlaneException">The value is not a valid record.</exception>
    public static AdministrationRecord Read(ControlValue? value)
    {
        try
        {
            return value is null ? new AdministrationRecord() : Parse(value.Json);
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException($"{AdministrationRecord.Key} cannot be read: {JsonMistake.Describe(error)}", error);
        }
    }

    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task<AdministrationRecord> ReadAsync(CancellationToken cancellation) =>
        Learn(await _control.ReadAsync(AdministrationRecord.Key, cancellation));

    /// <param name="change">Called again if the record was changed concurrently.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the record was changed.</exception>
    /// <exception cref="OperationException">A collection is full, or a gateway is too old for the change.</exception>
    public async Task ChangeAsync(Func<AdministrationRecord, AdministrationRecord> change, CancellationToken cancellation)
    {
        ControlValue? written = null;
        while (written is null)
        {
            var value = await _control.ReadAsync(AdministrationRecord.Key, cancellation);
            var next = change(Learn(value).WithoutExpired(_time.GetUtcNow()));
            int?[] counts =
            [
                next.Groups.Count, next.Tokens.Count, next.EndedSessions.Count, next.Silences.Count, next.DomainRoles?.Count,
                next.DomainFactors?.Count,
            ];
            if (counts.Max() > AdministrationRecord.EntriesMax)
                throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, "entries");

            var json = ClusterJson.Write(next, ClusterJson.TypeWithDefaults<AdministrationRecord>());
            if (Formats is not null) await Formats.RequireAsync(AdministrationRecord.Key, value, json, cancellation);
            written = await _control.CompareAndSetAsync(AdministrationRecord.Key, value?.Version ?? 0, json, cancellation);
        }

        Learn(written);
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    private AdministrationRecord Learn(ControlValue? value)
    {
        var (record, version) = (Read(value), value?.Version ?? 0);
        lock (_gate)
        {
            if (version <= _version) return record;

            (_known, _version) = (record, version);
        }

        Changed?.Invoke();
        return record;
    }
}
