using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Quotas;

/// <summary>Manages the quotas of volumes that this gateway serves.</summary>
internal sealed class QuotaOperations(GatewayParts gateway)
{
    /// <summary>The first quota changes the format of the rows.</summary>
    private static readonly FormatNeed Need = new("a quota", 2);

    /// <summary>Changes to a volume's quotas are serialised, so that a partial change does not undo a concurrent one.</summary>
    private readonly ConditionalWeakTable<QuotaTable, SemaphoreSlim> _turns = [];

    /// <summary>The quotas, and the usage of all users and groups.</summary>
    public async Task<QuotaList> ListAsync(string volume, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        return await QuotaList.ReadAsync(gateway, tree, cancellation);
    }

    public async Task<QuotaChanged> SetAsync(string volume, QuotaTarget target, QuotaChange change, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var account = await target.ResolveAsync(gateway, tree, cancellation);
        await gateway.Formats.RequireAsync(Need, cancellation);
        var turn = _turns.GetValue(tree.Quotas, _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellation);
        try
        {
            var before = tree.Quotas.Get(account).Limits;
            var limits = change.ApplyTo(before);
            RequireSet(await tree.Quotas.SetAsync(account, limits), target);
            return new QuotaChanged(limits, before);
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Removes all limits. It is not an error if there are none.</summary>
    public async Task RemoveAsync(string volume, QuotaTarget target, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var path = "/" + string.Join('/', target.Name.Split('/', StringSplitOptions.RemoveEmptyEntries));
        if (target.Kind == QuotaKind.Directory && tree.Quotas.ListWaiting().Exists(one => one.Path == path))
            FileErrors.Require(await tree.Quotas.RemoveWaitingAsync(path), path);
        else await SetAsync(volume, target, QuotaChange.To(default), cancellation);
    }

    private static void RequireSet(FileStatus status, QuotaTarget target)
    {
        if (status == FileStatus.CannotDelete) throw OperationException.Conflict($"{target.Name} is a claim, which needs its hard limit");
        if (status == FileStatus.TooManyLinks)
        {
            throw new OperationException(
                ErrorCode.LimitExceeded,
                $"at most {QuotaTable.DirectoriesMax} directories can have a quota, nested at most {QuotaDirectories.DepthMax} deep");
        }

        FileErrors.Require(status, target.Name);
    }
}
