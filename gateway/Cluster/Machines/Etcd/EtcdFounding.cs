using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The steps that create a new etcd of one member. It counts from the last of them, which saves the memory.</summary>
internal static class EtcdFounding
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Founds etcd while other machines run and look for it, and stops it again. They must not see it half filled: one that missed its
    /// record there would take itself for removed.
    /// </summary>
    /// <exception cref="StartException">etcd is not installed or does not start, or the disk fails.</exception>
    public static async Task RunHiddenAsync(EtcdSite site, Func<IControlPlane, CancellationToken, Task> fill, CancellationToken stop)
    {
        var hidden = site with { IsHidden = true };
        await using var child = new EtcdChild(hidden, NullLogger.Instance);
        await RunAsync(hidden, child, fill, stop);
    }

    /// <summary>Leaves the child running, also after a failure.</summary>
    /// <exception cref="StartException">etcd does not start, or the disk fails.</exception>
    public static async Task<EtcdMemory> RunAsync(
        EtcdSite site, EtcdChild child, Func<IControlPlane, CancellationToken, Task> fill, CancellationToken stop)
    {
        try
        {
            var before = site.Recall();
            if (!before.IsFounding) site.Files.SetAside();
            else if (Directory.Exists(site.Files.Data)) Directory.Delete(site.Files.Data, recursive: true);
            site.Files.Save(before with { IsFounding = true });

            child.Found();
            await WaitAsync(site, child, stop);
            var former = before.Machines.Select(machine => machine.Url).Union(site.Identity.Peers.Select(EtcdSite.ClientUrlOf));
            var founding = new EtcdOrigin(
                Math.Max(before.Generation + 1, site.Time.GetUtcNow().ToUnixTimeSeconds()),
                [.. former.Where(url => url != site.ClientUrl)]);
            var options = site.ClientOptions([]) with { ConnectTimeout = StartTimeout, AttemptTimeout = StartTimeout };
            using var member = new EtcdAdministration(new Uri(site.ListenUrl), options, site.Time);
            await fill(member.ValuesOf(site.Identity.Cluster), stop);
            await member.ValuesOf(EtcdSite.NotesId)
                .CompareAndSetAsync(EtcdNotes.FoundingKey, 0, ClusterJson.Write(founding, EtcdJson.Default.EtcdOrigin), stop);

            var memory = new EtcdMemory(founding.Generation, [new KnownMachine(site.Name, site.ClientUrl, EtcdRole.Voter)]);
            site.Files.Save(memory);
            return memory;
        }
        catch (Exception error) when (error is ControlPlaneException or IOException or UnauthorizedAccessException)
        {
            throw new StartException($"cannot create etcd in {site.Directory.EtcdDirectory}: {error.Message}", error);
        }
    }

    // The data shows that the answer is from the child: it opens its ports first, and fails if another etcd has them.
    private static async Task WaitAsync(EtcdSite site, EtcdChild child, CancellationToken stop)
    {
        using var surveyor = new EtcdSurveyor(site);
        var began = site.Time.GetTimestamp();
        while (!site.Files.HasData || await surveyor.StatusAsync(site.ListenUrl, stop) is null)
        {
            if ((child.Refusal ?? child.LastFailure) is { } cause) throw new StartException($"etcd failed to start: {cause}");
            if (site.Time.GetElapsedTime(began) > StartTimeout)
            {
                // Throws with the cause, unless etcd responds after all.
                await surveyor.At(site.ListenUrl).StatusAsync(stop);
                return;
            }

            await Task.Delay(Pause, site.Time, stop);
        }
    }
}
