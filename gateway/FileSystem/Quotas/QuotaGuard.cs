using System.Runtime.InteropServices;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>
/// Decides whether a change fits into the quotas. A write reserves its space when it is accepted, so a later COMMIT never fails for a
/// quota.
/// </summary>
/// <remarks>
/// Thread-safe. A reservation is kept for a moment after its bytes are counted in the rows. So the sum of all reservations may be too high,
/// and an exact one is computed before anything is refused.
/// </remarks>
internal sealed class QuotaGuard(IVolumeStore store, DirtyFiles dirty, TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, Reservation> _reservations = [];
    private Int128 _reserved;

    /// <summary>True if the quotas allow this change of an inode. For a new inode, <paramref name="before"/> is the default.</summary>
    /// <param name="freed">An inode that the same mutation removes.</param>
    public bool Allows(MutationContext rows, in Inode before, in Inode after, in Inode freed = default)
    {
        if (Payers.Of(after) is not { } payers) return true;

        foreach (var (id, account) in payers.In(rows))
        {
            if (!account.IsLimited) continue;

            var (had, gone) = (ShareOf(rows, id, before), ShareOf(rows, id, freed));
            if (1 - had.Files - gone.Files > account.Files.Remaining(rows.ClockNanoseconds)) return false;

            var bytes = Payers.BytesOf(after) - had.Bytes - gone.Bytes;
            if (bytes > 0 && !HasSpace(rows, id, account.Bytes.Remaining(rows.ClockNanoseconds) - bytes)) return false;
        }

        return true;
    }

    /// <summary>Reserves the space for a write that ends at an offset.</summary>
    public Write Reserve(ulong number, in Inode inode, long end)
    {
        if (inode.QuotaDirectory is null) return default;

        lock (_gate)
        {
            // Before the snapshot is opened, so that it includes the bytes of the dropped reservations.
            DropIfIdle(number);
            if (TryReserve(number, end, isExact: false)) return new Write(this, number);

            DropIdle();
            return TryReserve(number, end, isExact: true) ? new Write(this, number) : new Write { IsRefused = true };
        }
    }

    /// <summary>Forgets the reservations of files whose buffers have become durable.</summary>
    public void DropIdle()
    {
        lock (_gate)
        {
            foreach (var number in _reservations.Keys) DropIfIdle(number);
        }
    }

    private static (Int128 Bytes, int Files) ShareOf(IRowReader rows, AccountId id, in Inode inode) =>
        Payers.Of(inode)?.Include(rows, id) == true ? (Payers.BytesOf(inode), 1) : (0, 0);

    private bool HasSpace(MutationContext rows, AccountId id, Int128 space)
    {
        lock (_gate)
        {
            if (_reserved <= space) return true;

            DropIdle();
            return ReservedIn(rows, id) <= space;
        }
    }

    private bool TryReserve(ulong number, long end, bool isExact)
    {
        using var rows = store.OpenSnapshot();
        var own = _reservations.GetValueOrDefault(number);
        var payers = InodeRows.TryGet(rows, number, out var inode) ? Payers.Of(inode) : null;
        var more = end - Math.Max(own.End, inode.Size);
        if (more > 0 && payers is not null)
        {
            var now = Timestamp.NanosecondsNow(clock);
            foreach (var (id, account) in payers.Value.In(rows))
            {
                if (account.Bytes.IsLimited && more + (isExact ? ReservedIn(rows, id) : _reserved) > account.Bytes.Remaining(now))
                    return false;
            }
        }

        end = Math.Max(end, own.End);
        var bytes = Math.Max(0, end - inode.Size);
        _reserved += bytes - own.Bytes;
        _reservations[number] = new Reservation(end, bytes, own.Writers + 1);
        return true;
    }

    private Int128 ReservedIn(IRowReader rows, AccountId id)
    {
        Int128 sum = 0;
        foreach (var (number, reservation) in _reservations)
        {
            if (InodeRows.TryGet(rows, number, out var inode) && Payers.Of(inode)?.Include(rows, id) == true)
                sum += Math.Max(0, reservation.End - inode.Size);
        }

        return sum;
    }

    private void DropIfIdle(ulong number)
    {
        if (!_reservations.TryGetValue(number, out var reservation) || reservation.Writers > 0 || dirty.HasBuffers(number)) return;

        _reservations.Remove(number);
        _reserved -= reservation.Bytes;
    }

    /// <summary>Dispose it when the write is durable, is buffered, or has failed.</summary>
    public readonly struct Write(QuotaGuard? guard, ulong number) : IDisposable
    {
        public bool IsRefused { get; init; }

        public void Dispose()
        {
            if (guard is null) return;

            lock (guard._gate)
            {
                CollectionsMarshal.GetValueRefOrNullRef(guard._reservations, number).Writers--;
                guard.DropIfIdle(number);
            }
        }
    }

    /// <param name="End">The size that the file will have.</param>
    /// <param name="Bytes">By how much that exceeded its durable size.</param>
    private record struct Reservation(long End, long Bytes, int Writers);
}
