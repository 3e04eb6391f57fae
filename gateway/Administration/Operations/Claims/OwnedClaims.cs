using Gateway.FileSystem;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Claims;

/// <summary>How operations reach the claims of a volume that this gateway serves.</summary>
internal sealed class OwnedClaims(GatewayParts gateway)
{
    /// <summary>Short enough that Kubernetes gets an answer before it gives up on the call.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static OperationException Busy() => ClaimErrors.Busy("a restore, a copy or a snapshot is running in the volume");

    /// <summary>False if the change was still waiting for other work when the time was up.</summary>
    public async Task<bool> TryAsync(Func<CancellationToken, Task> change)
    {
        using var patience = new CancellationTokenSource(Patience, gateway.Time);
        try
        {
            await change(patience.Token);
            return true;
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            return false;
        }
    }

    public Task<TreeClaims> FindAsync(string volume, string name, CancellationToken cancellation)
    {
        ClaimName.Require(name);
        return ReadAsync(volume, tree => tree.Claims, cancellation);
    }

    // A former owner must not report a claim as missing: Kubernetes would take that as final.
    public async Task<T> ReadAsync<T>(string volume, Func<FileTree, T> read, CancellationToken cancellation)
    {
        var tree = (await OwnedFiles.RequireAsync(gateway, volume, cancellation)).Tree;
        var result = read(tree);
        if (!await tree.ConfirmOwnedAsync(cancellation)) ClaimErrors.Require(FileStatus.Unavailable);
        return result;
    }
}
