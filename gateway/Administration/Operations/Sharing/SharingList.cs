using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>
/// Changes one entry of the shares or the exports in the control plane. The first change copies the configured ones there.
/// </summary>
internal sealed class SharingList<T>(GatewayParts gateway, string key, string noun)
    where T : class
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(10);

    public required Func<GatewayOptions, IReadOnlyList<T>> Configured { private get; init; }

    /// <summary>Throws a <see cref="StartException"/> for an invalid list.</summary>
    public required Func<ControlValue, IReadOnlyList<T>> Read { private get; init; }

    public required Func<IReadOnlyList<T>, string> Write { private get; init; }

    /// <summary>Adds what the volumes get by default.</summary>
    public required Func<IReadOnlyList<T>, IEnumerable<string>, IReadOnlyList<T>> WithDefaults { private get; init; }

    public required Func<T, string, bool> IsNamed { private get; init; }

    private IEnumerable<string> Volumes => gateway.Volumes.Lifecycles.Select(lifecycle => lifecycle.Volume);

    public async Task<IReadOnlyList<T>> ListAsync(CancellationToken cancellation) =>
        List(await gateway.Control.ReadAsync(key, cancellation));

    /// <summary>The edit that adds an entry.</summary>
    public Func<T?, T> Adding(string name, T entry) => before =>
        before is null ? entry : throw OperationException.AlreadyExists(noun, name, $"nasgate {noun} set changes it");

    /// <summary>The edit that changes an entry.</summary>
    public Func<T?, T> Changing(string name, Func<T, T> change) =>
        before => change(before ?? throw OperationException.NotFound(noun, name));

    /// <summary>Fails as <see cref="EditAsync"/> would, and changes nothing.</summary>
    public async Task<SharingEdit<T>> PreviewAsync(string name, Func<T?, T> edit, CancellationToken cancellation)
    {
        var value = await gateway.Control.ReadAsync(key, cancellation);
        var list = List(value).ToList();
        var result = Edit(list, name, edit);
        await gateway.Formats.RequireAsync(key, value, Check(list), cancellation);
        return result;
    }

    /// <param name="edit">Gets null if there is no such entry yet. It is called again if the list is changed concurrently.</param>
    public Task<SharingEdit<T>> EditAsync(string name, Func<T?, T> edit, CancellationToken cancellation) =>
        WriteAsync(list => Edit(list, name, edit), cancellation);

    /// <summary>Returns the list after the change.</summary>
    public Task<List<T>> ChangeAllAsync(Func<T, T> change, CancellationToken cancellation) => WriteAsync(
        list =>
        {
            for (var at = 0; at < list.Count; at++) list[at] = change(list[at]);
            return list;
        },
        cancellation);

    /// <exception cref="OperationException">The entry does not exist, or is the last one.</exception>
    public Task RemoveAsync(string name, CancellationToken cancellation) => WriteAsync(
        list =>
        {
            if (list.RemoveAll(entry => IsNamed(entry, name)) == 0) throw OperationException.NotFound(noun, name);

            // Gateways of earlier versions take an empty list for the default, which admits more clients.
            return list.Count > 0 ? list : throw OperationException.Conflict($"the last {noun} cannot be removed", "restrict it instead");
        },
        cancellation);

    /// <summary>Waits until this gateway serves a change. Gateways follow the control plane a moment after it was written.</summary>
    public async Task WaitUntilAsync(Func<IReadOnlyList<T>, bool> isServed, CancellationToken cancellation)
    {
        for (var wait = new BoundedWait(WaitMax, LookAgain, gateway.Time); !isServed(Configured(gateway.Options));)
        {
            if (!await wait.TryPauseAsync(cancellation))
                throw new OperationException(ErrorCode.Unavailable, "the change is recorded, but not in effect yet", "see the log");
        }
    }

    private SharingEdit<T> Edit(List<T> list, string name, Func<T?, T> edit)
    {
        var at = list.FindIndex(entry => IsNamed(entry, name));
        var before = at < 0 ? null : list[at];
        var after = edit(before);
        if (at < 0) list.Add(after);
        else list[at] = after;
        return new SharingEdit<T>(before, after, list);
    }

    private async Task<TResult> WriteAsync<TResult>(Func<List<T>, TResult> change, CancellationToken cancellation)
    {
        while (true)
        {
            var value = await gateway.Control.ReadAsync(key, cancellation);
            var list = List(value).ToList();
            var result = change(list);
            var json = Check(list);
            await gateway.Formats.RequireAsync(key, value, json, cancellation);
            if (await gateway.Control.CompareAndSetAsync(key, value?.Version ?? 0, json, cancellation) is not { } stored) continue;

            // A script mounts as soon as it has the answer.
            await gateway.Sharing.WaitForAsync(key, stored.Version, gateway.Time, cancellation);
            return result;
        }
    }

    private IReadOnlyList<T> List(ControlValue? value) => WithDefaults(value is null ? Configured(gateway.Options) : Read(value), Volumes);

    private string Check(List<T> list)
    {
        if (list.Count > AdministrationRecord.EntriesMax)
            throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, key);
        if (WithDefaults(list, Volumes).Count > list.Count)
        {
            throw OperationException.Conflict(
                $"only default {key} would be left, so every volume would get one", "restrict this one instead");
        }

        var json = Write(list);
        try
        {
            Read(new ControlValue(0, json));
        }
        catch (StartException error)
        {
            throw new SharingException(error.Message);
        }

        return json;
    }
}

/// <summary>A change of one entry.</summary>
/// <param name="Before">Null if the entry is new.</param>
/// <param name="All">The list after the change.</param>
internal sealed record SharingEdit<T>(T? Before, T After, IReadOnlyList<T> All)
    where T : class;
