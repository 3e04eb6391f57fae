using System.Text;
using Gateway.Cluster.Backups;
using Gateway.Replication.Backups;

namespace Gateway.Tests.Cluster.Backups;

/// <summary>Short forms of the calls to a target.</summary>
internal static class TargetCalls
{
    public static Task WriteAsync(this IBackupTarget target, string name, string text) => target.PutAsync(name, Encoding.UTF8.GetBytes(text), default);

    public static async Task<string?> ReadAsync(this IBackupTarget target, string name, int offset = 0, int lengthMax = 1000) =>
        await target.GetAsync(name, offset, lengthMax, default) is { } content ? Encoding.UTF8.GetString(content) : null;

    public static async Task<List<StoredObject>> ObjectsAsync(this IBackupTarget target, string folder = "", string after = "") =>
        await target.ListAsync(folder, after, default).ToListAsync();

    public static async Task<string> NamesAsync(this IBackupTarget target, string folder = "", string after = "") =>
        string.Join(' ', (await target.ObjectsAsync(folder, after)).Select(stored => stored.Name));

    public static Task RemoveAsync(this IBackupTarget target, params string[] names) => target.DeleteAsync([.. names.Select(name => new StoredObject(name, 0))], default);

    /// <summary>Also that the message is one line, and that nothing in the exception has the secret.</summary>
    public static async Task AssertFailsAsync(this Task call, S3Place place, BackupFault fault, string words)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var error = call.Exception?.InnerException;
        Assert.That(error, Is.TypeOf<BackupException>());
        Assert.That(error!.Message, Does.Contain(words).And.Not.Contain("\n"));
        Assert.That(((BackupException)error).Fault, Is.EqualTo(fault), error.Message);
        Assert.That(error.ToString(), Does.Not.Contain(place.Secret));
    }
}
