using System.Diagnostics;
using Gateway.Protocol.Nfs3;

namespace Gateway.NfsClient;

/// <summary>Repeats a call that was answered with "try again later", as the kernel's client does.</summary>
public static class Jukebox
{
    private static readonly TimeSpan PatienceMax = TimeSpan.FromMinutes(2);

    /// <summary>The first other status, or still <see cref="Nfs3Status.JukeBox"/> after two minutes.</summary>
    public static Nfs3Status Repeat(Func<Nfs3Status> call)
    {
        var begun = Stopwatch.GetTimestamp();
        var status = call();
        while (status == Nfs3Status.JukeBox && Stopwatch.GetElapsedTime(begun) < PatienceMax) status = call();
        return status;
    }
}
