using Gateway.Cluster.Machines.Certificates;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Forgets a request for another address that has changed nothing (ADR 54). A machine that runs at its old address cannot ask again,
/// because its presence would make it look like a copy.
/// </summary>
/// <remarks>Has its own loop.</remarks>
internal sealed class UnfinishedMove : IAsyncDisposable
{
    /// <summary>Longer than another machine works on a request. Until then, that could still be granted.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(2);

    private readonly BackgroundLoop _loop;

    public UnfinishedMove(MachineDirectory directory, MachineIdentity identity, IControlPlane control, BackgroundLoops loops)
    {
        _loop = new BackgroundLoop("forget the request for another address", loops, loops.Logger);
        if (!directory.IsMoving) return;

        _loop.Start(
            async stop =>
            {
                await ForgetAsync(directory, identity, control, stop);
                return BackgroundLoop.Finished;
            },
            Delay);
    }

    /// <summary>Keeps the request if the record or a certificate has another address. The next start then asks again.</summary>
    public static async Task ForgetAsync(
        MachineDirectory directory, MachineIdentity identity, IControlPlane control, CancellationToken cancellation)
    {
        var record = await new MachineRecords(control).FindAsync(identity.Name, cancellation);
        if (record?.Key != identity.Own.Key || record.Address != identity.Own.Address) return;
        if (await new CertificateRecords(control).Issued(record.Key).FindAsync(cancellation) is not { } issued) return;

        var saved = await File.ReadAllTextAsync(directory.CertificateFile, cancellation);
        string[] all = [issued.Certificates[CertificateFiles.Machine], saved];
        if (all.All(pem => MachineCertificate.Names(pem, identity.Address))) directory.EndMove();
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();
}
