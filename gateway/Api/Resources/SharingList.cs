using Gateway.Cluster;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Api.Resources;

/// <summary>
/// Changes one entry of the shares or the exports in the control plane. The first change copies the configured ones there.
/// </summary>
internal sealed class SharingList<T>(string key, string noun)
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

    /// <exception cref="OperationException">The name is taken.</exception>
    public Task<SharingEdit<T>> AddAsync(ApiCall call, string name, T entry) => EditAsync(call, name, before => before is null
        ? entry
        : throw OperationException.AlreadyExists(noun, name, $"nasgate {noun} set changes it"));

    /// <summary>Fails as <see cref="AddAsync"/> would, and changes nothing. Returns the entries that there are.</summary>
    public async Task<IReadOnlyList<T>> CheckNewAsync(ApiCall call, string name, T entry)
    {
        var value = await call.Gateway.Control.ReadAsync(key, call.Aborted);
        var list = List(call, value);
        if (list.Any(other => IsNamed(other, name))) throw OperationException.AlreadyExists(noun, name, $"nasgate {noun} set changes it");

        await call.Gateway.Formats.RequireAsync(key, value, Check(call, [.. list, entry]), call.Aborted);
        return list;
    }

    /// <summary>Returns the list after the change.</summary>
    public Task<List<T>> ChangeAllAsync(ApiCall call, Func<T, T> change) => WriteAsync(call, list =>
    {
        for (var at = 0; at < list.Count; at++) list[at] = change(list[at]);
        return list;
    });

    public Task ReplaceAsync(ApiCall call, string name, T entry) => EditAsync(call, name, _ => entry);

    /// <param name="change">Called again if the list is changed concurrently.</param>
    /// <exception cref="ApiException">There is no such entry.</exception>
    public Task<SharingEdit<T>> ChangeAsync(ApiCall call, string name, Func<T, T> change) =>
        EditAsync(call, name, before => change(before ?? throw ApiException.Missing(noun, name)));

    /// <exception cref="ApiException">The entry does not exist, or is the last one.</exception>
    public Task RemoveAsync(ApiCall call, string name) => WriteAsync(call, list =>
    {
        if (list.RemoveAll(entry => IsNamed(entry, name)) == 0) throw ApiException.Missing(noun, name);

        // Gateways of earlier versions take an empty list for the default, which admits more clients.
        if (list.Count == 0) throw new ApiException(409, $"the last {noun} cannot be removed", "restrict it instead");
        return list;
    });

    /// <param name="edit">Gets null if there is no such entry yet.</param>
    public Task<SharingEdit<T>> EditAsync(ApiCall call, string name, Func<T?, T> edit) => WriteAsync(call, list =>
    {
        var at = list.FindIndex(entry => IsNamed(entry, name));
        var before = at < 0 ? null : list[at];
        var after = edit(before);
        if (at < 0) list.Add(after);
        else list[at] = after;
        return new SharingEdit<T>(before, after, list);
    });

    private async Task<TResult> WriteAsync<TResult>(ApiCall call, Func<List<T>, TResult> change)
    {
        while (true)
        {
            var value = await call.Gateway.Control.ReadAsync(key, call.Aborted);
            var list = List(call, value).ToList();
            var result = change(list);
            var json = Check(call, list);
            await call.Gateway.Formats.RequireAsync(key, value, json, call.Aborted);
            if (await call.Gateway.Control.CompareAndSetAsync(key, value?.Version ?? 0, json, call.Aborted) is not { } stored) continue;

            // A script mounts as soon as it has the answer.
            await call.Gateway.Sharing.WaitForAsync(key, stored.Version, call.Gateway.Time, call.Aborted);
            return result;
        }
    }

    private static IEnumerable<string> VolumesOf(ApiCall call) => call.Gateway.Volumes.Lifecycles.Select(lifecycle => lifecycle.Volume);

    private IReadOnlyList<T> List(ApiCall call, ControlValue? value) =>
        WithDefaults(value is null ? Configured(call.Gateway.Options) : Read(value), VolumesOf(call));

    private string Check(ApiCall call, List<T> list)
    {
        if (list.Count > AdministrationRecord.EntriesMax)
            throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, key);
        if (WithDefaults(list, VolumesOf(call)).Count > list.Count)
            throw new ApiException(409, $"only default {key} would be left, so every volume would get one", "restrict this one instead");

        var json = Write(list);
        try
        {
            Read(new ControlValue(0, json));
        }
        catch (StartException error)
        {
            throw new ApiException(409, error.Message) { Code = ErrorCode.Invalid };
        }

        return json;
    }
}

/// <summary>A change of one entry that has been stored.</summary>
/// <param name="Before">Null if the entry is new.</param>
/// <param name="All">The list after the change.</param>
internal sealed record SharingEdit<T>(T? Before, T After, IReadOnlyList<T> All)
    where T : class;
