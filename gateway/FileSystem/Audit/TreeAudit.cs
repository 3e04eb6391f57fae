using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Audit;

/// <summary>Reports the operations in a volume to an audit listener. Thread-safe, except for members marked "Sequencer only".</summary>
/// <param name="listener">Null if auditing is disabled.</param>
internal sealed class TreeAudit(IVolumeStore store, AuditListener? listener, TimeProvider clock)
{
    private const int DirectoriesMax = 1024;
    private const int RecentMax = 8192;

    /// <summary>Reads or writes of one file by one user are reported once in this interval.</summary>
    private static readonly TimeSpan Repeat = TimeSpan.FromMinutes(10);

    private readonly Dictionary<ulong, string> _directories = [];
    private readonly Use?[] _recent = listener is null ? [] : new Use?[RecentMax];
    private ulong _epoch;

    /// <summary>Successes, refusals and unknown outcomes are audited. Other failures, such as a missing name, are routine.</summary>
    public static bool Counts(FileStatus status) => status
        is FileStatus.Ok or FileStatus.AccessDenied or FileStatus.NotPermitted or FileStatus.QuotaExceeded or FileStatus.NoSpace
        or FileStatus.Unavailable;

    /// <summary>Sequencer only. The paths are resolved here, because the directories may be removed right afterwards.</summary>
    public AuditEvent? Describe(MutationContext rows, in AuditSubject subject, in Caller caller, FileStatus status)
    {
        if (listener is null || !Counts(status)) return null;
        if (_epoch != rows.Epoch || _directories.Count >= DirectoriesMax) ForgetPaths();

        _epoch = rows.Epoch;
        var to = subject.ToName is null ? default : PathOf(rows, subject.To.Number, subject.ToName);
        return new AuditEvent(
            subject.Kind, caller.Origin ?? Origin.Unknown, caller.Uid, PathOf(rows, subject.Inode.Number, subject.Name), to, status);
    }

    /// <summary>Sequencer only. A directory was renamed.</summary>
    public void ForgetPaths() => _directories.Clear();

    public void Report(in AuditEvent audited) => listener?.OnAudit(audited);

    /// <summary>Reports a read or a write, unless the same one was reported recently.</summary>
    public void ReportUse(AuditAction kind, InodeId inode, in Caller caller, FileStatus status)
    {
        if (listener is null || (kind == AuditAction.Read && !listener.WantsReads) || !Counts(status)) return;

        // A collision of slots only causes a repeated record.
        var (origin, now) = (caller.Origin ?? Origin.Unknown, clock.GetTimestamp());
        var key = (kind, inode.Number, caller.Uid, origin, status);
        ref var last = ref _recent[key.GetHashCode() & (RecentMax - 1)];
        if (last is { } known && known.Key == key && clock.GetElapsedTime(known.At, now) < Repeat) return;

        last = new Use(key, now);
        using var rows = store.OpenSnapshot();
        listener.OnAudit(new AuditEvent(kind, origin, caller.Uid, new AuditPath(InodePath.Of(rows, inode.Number)), default, status));
    }

    /// <summary>Reports a denied open as the operation that it was intended for.</summary>
    public void ReportDenied(AuditAction kind, InodeId root, IReadOnlyList<ReadOnlyMemory<byte>> names, in Caller caller)
    {
        if (listener is null || (kind == AuditAction.Read && !listener.WantsReads)) return;

        using var rows = store.OpenSnapshot();
        var path = names.Aggregate(InodePath.Of(rows, root.Number), (above, name) => InodePath.Join(above, name.Span));
        listener.OnAudit(
            new AuditEvent(kind, caller.Origin ?? Origin.Unknown, caller.Uid, new AuditPath(path), default, FileStatus.AccessDenied));
    }

    private AuditPath PathOf(MutationContext rows, ulong number, byte[]? name)
    {
        if (name is null) return new AuditPath(InodePath.Of(rows, number));
        if (!_directories.TryGetValue(number, out var directory)) _directories[number] = directory = InodePath.Of(rows, number);
        return new AuditPath(directory, name);
    }

    private sealed record Use((AuditAction, ulong, uint, Origin, FileStatus) Key, long At);
}
