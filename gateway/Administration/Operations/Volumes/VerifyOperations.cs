using System.Security.Cryptography;
using System.Text;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Verifies the volumes that this gateway owns. A result is null if the path does not exist.</summary>
internal sealed class VerifyOperations(GatewayVolumes volumes, FileServer server)
{
    /// <summary>Runs a job, which continues if the caller does not wait for its end.</summary>
    /// <param name="path">Null for the whole volume.</param>
    /// <param name="tag">See <see cref="JobRecord.Tag"/>.</param>
    public async Task<VerifyReport?> RunAsync(string volume, string? path, string? tag, CancellationToken cancellation)
    {
        // A volume that takes no changes is the one that most needs to be verified.
        var (job, owned, tree) = Plan(volume, path, tag);
        if (owned.Status.State != "serving") return await RunWithoutRecordAsync(job, cancellation);

        var status = await tree.Jobs.RunAsync(job).WaitAsync(cancellation);
        return job.Report ?? status switch
        {
            FileStatus.NoEntry => null,
            FileStatus.Cancelled => throw OperationException.Conflict("the verification was cancelled"),
            _ when tree.Jobs.Stopping.IsCancellationRequested => throw new OperationException(
                ErrorCode.Unavailable, $"the verification of {volume} was interrupted", "nasgate job list shows whether it continues"),
            _ => await RunWithoutRecordAsync(Plan(volume, path, null).Job, cancellation),
        };
    }

    private static async Task<VerifyReport?> RunWithoutRecordAsync(VerifyJob job, CancellationToken cancellation)
    {
        await job.RunAsync(cancellation);
        return job.Report;
    }

    private (VerifyJob Job, OwnedVolume Owned, FileTree Tree) Plan(string volume, string? path, string? tag)
    {
        if (server.Find(volume) is not { } tree || volumes.Find(volume)?.Owned is not { } owned)
            throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);

        var inner = path is null ? "" : "/" + string.Join('/', VolumePath.Of(path, volume).Select(Encoding.UTF8.GetString));
        var key = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        var record = new JobRecord(JobKind.Verify, key, inner) { Tag = tag };
        return (new VerifyJob(volume, owned, tree, record), owned, tree);
    }
}
