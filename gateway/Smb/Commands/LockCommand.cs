using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Commands;

/// <summary>LOCK (MS-SMB2 3.3.5.14): locks or unlocks byte ranges of a file.</summary>
internal static class LockCommand
{
    public static ValueTask<NtStatus> RunAsync(SmbRequest request)
    {
        if (!LockRequest.TryParse(request.Message.Span, out var asked)) return new(NtStatus.InvalidParameter);

        var status = request.TryGetOpen(asked.FileId, out var open);
        if (status != NtStatus.Success) return new(status);
        if (open.File is not { } file || file.IsDirectory) return new(NtStatus.InvalidDeviceRequest);

        var sequence = LockSequence.Of(asked, open, request.Connection);
        if (sequence.IsReplay) return new(Answer(request, sequence));

        var isUnlock = asked[0].Flags == LockFlags.Unlock;
        if (!isUnlock && request.Session.IsExpired) return new(NtStatus.NetworkSessionExpired);
        if (!isUnlock && !MayLock(asked)) return new(NtStatus.InvalidParameter);

        if (!isUnlock) return LockAsync(request, file, asked.ToArray(), sequence);

        return UnlockAsync(request, file, asked.ToArray(), sequence);
    }

    /// <summary>Only a request with a single lock may wait (MS-SMB2 3.3.5.14.2). All flags are checked before anything is locked.</summary>
    private static bool MayLock(in LockRequest asked)
    {
        for (var index = 0; index < asked.Count; index++)
        {
            var waits = (asked[index].Flags & LockFlags.FailImmediately) == 0;
            var kind = asked[index].Flags & ~LockFlags.FailImmediately;
            if (kind is not (LockFlags.Shared or LockFlags.Exclusive) || (waits && asked.Count > 1)) return false;
        }

        return true;
    }

    /// <summary>Unlocks that precede a failing one are not rolled back (MS-SMB2 3.3.5.14.1).</summary>
    private static async ValueTask<NtStatus> UnlockAsync(
        SmbRequest request, Open file, LockElement[] elements, LockSequence sequence)
    {
        var given = elements.TakeWhile(element => element.Flags == LockFlags.Unlock)
            .Select(element => (element.Offset, element.Length))
            .ToArray();
        var isAll = given.Length == elements.Length;
        var status = await file.Locks.UnlockAsync(given, isAll ? sequence.Number : default);
        if (status != FileStatus.Ok) return status.ToNtStatus();
        return isAll ? Answer(request, sequence) : NtStatus.InvalidParameter;
    }

    private static async ValueTask<NtStatus> LockAsync(
        SmbRequest request, Open file, LockElement[] elements, LockSequence sequence)
    {
        var status = elements.Length == 1
            ? await LockAsync(request, file, elements[0], sequence)
            : StatusOf(await file.Locks.LockAllAsync([.. elements.Select(RangeOf)], sequence.Number));
        return status == NtStatus.Success ? Answer(request, sequence) : status;
    }

    private static (ulong Offset, ulong Length, bool Exclusive) RangeOf(LockElement element) =>
        (element.Offset, element.Length, (element.Flags & LockFlags.Exclusive) != 0);

    private static NtStatus StatusOf(FileStatus status) =>
        status == FileStatus.LockConflict ? NtStatus.LockNotGranted : status.ToNtStatus();

    private static async ValueTask<NtStatus> LockAsync(
        SmbRequest request, Open file, LockElement element, LockSequence sequence)
    {
        var exclusive = (element.Flags & LockFlags.Exclusive) != 0;
        var status = await file.Locks.LockAsync(
            element.Offset, element.Length, exclusive, wait: false, number: sequence.Number);
        if (status != FileStatus.LockConflict) return status.ToNtStatus();
        if ((element.Flags & LockFlags.FailImmediately) != 0) return NtStatus.LockNotGranted;

        using var waiting = new PendingWait(request);
        status = await file.Locks.LockAsync(
            element.Offset, element.Length, exclusive, wait: true, waiting.Begin, sequence.Number, waiting.Stop);
        return status switch
        {
            // As on Windows: a conflicting lock of the same tree or session is released before the waiting lock is cancelled.
            FileStatus.RangeNotLocked when IsEnding(request)
                && !file.Locks.IsLocked(element.Offset, element.Length, exclusive, other => !EndsToo(other, request)) => NtStatus.Success,
            FileStatus.Cancelled => waiting.GivenUp,
            _ => StatusOf(status),
        };
    }

    private static bool IsEnding(SmbRequest request) =>
        request.Tree.IsDisconnected || request.Session.State == SmbSessionState.Ended;

    private static bool EndsToo(Open open, SmbRequest request) =>
        open.Holder is SmbOpen held
        && (held.IsOf(request.Tree) || (request.Session.State == SmbSessionState.Ended && held.Session == request.Session));

    private static NtStatus Answer(SmbRequest request, in LockSequence sequence)
    {
        sequence.Complete();
        EmptyMessage.Write(request.Response.Reserve(EmptyMessage.BodyBytes));
        return NtStatus.Success;
    }
}
