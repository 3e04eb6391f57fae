using Gateway.Cluster;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Api.Resources;

/// <summary>
/// Changes one entry of the shares or the exports in the control plane. The first change copies the configured ones there.
/// </summary>
internal sealed class SharingList<T>(string key)
    where T : class
{
    public required Func<GatewayOptions, IReadOnlyList<T>> Configured { private get; init; }

    /// <summary>Throws a <see cref="StartException"/> for an invalid list.</summary>
    public required Func<ControlValue, IReadOnlyList<T>> Read { private get; init; }

    public required Func<IReadOnlyList<T>, string> Write { private get; init; }

    /// <summary>Adds what the volumes get by default.</summary>
    public required Func<IReadOnlyList<T>, IEnumerable<string>, IReadOnlyList<T>> WithDefaults { private get; init; }

    public required Func<T, string, bool> IsNamed { private get; init; }

    public async Task<IReadOnlyList<T>> ListAsync(ApiCall call) => List(call, await call.Gateway.Control.ReadAsync(key, call.Aborted));

    /// <param name="entry">Null to remove it.</param>
    public async Task SetAsync(ApiCall call, string name, T? entry)
    {
        while (true)
        {
            var value = await call.Gateway.Control.ReadAsync(key, call.Aborted);
            var list = List(call, value).ToList();
            var at = list.FindIndex(other => IsNamed(other, name));
            if (at >= 0) list.RemoveAt(at);
            else if (entry is null) throw new ApiException(404, $"'{name}' is none of the {key}");
            if (entry is not null) list.Insert(at >= 0 ? at : list.Count, entry);

            var json = Check(call, list);
            if (await call.Gateway.Control.CompareAndSetAsync(key, value?.Version ?? 0, json, call.Aborted) is not null) return;
        }
    }

    private static IEnumerable<string> VolumesOf(ApiCall call) => call.Gateway.Volumes.Seats.Select(seat => seat.Volume);

    private IReadOnlyList<T> List(ApiCall call, ControlValue? value) =>
        WithDefaults(value is null ? Configured(call.Gateway.Options) : Read(value), VolumesOf(call));

    private string Check(ApiCall call, List<T> list)
    {
        if (list.Count > AdministrationRecord.EntriesMax)
            throw new ApiException(409, $"the limit is {AdministrationRecord.EntriesMax} {key}");
        if (WithDefaults(list, VolumesOf(call)).Count > list.Count)
            throw new ApiException(409, $"only default {key} would be left, and then every volume gets one", "restrict this one instead");

        var json = Write(list);
        Read(new ControlValue(0, json));
        return json;
    }
}
