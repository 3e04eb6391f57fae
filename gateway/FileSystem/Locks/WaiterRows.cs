using System.Buffers.Binary;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Locks;

/// <summary>Saves waiting lock requests, so that the next owner of the volume can call their clients back. Thread-safe.</summary>
/// <remarks>
/// A row is only a hint. A request without one is granted when its client repeats it. And a row can outlive its request, because older
/// gateways do not delete it.
/// <code>'q' | id BE     0x01 | record clock LE | the request, as its protocol wrote it</code>
/// </remarks>
internal sealed class WaiterRows(IVolumeStore store)
{
    public const int RowsMax = 4096;

    /// <summary>Linux repeats a waiting request every 30 s, which renews its row.</summary>
    public const long AgeSecondsMax = 120;

    private const byte Version = 1;
    private const int HeadBytes = 1 + 8;

    private readonly Lock _gate = new();
    private readonly HashSet<ulong> _waiting = [];
    private readonly HashSet<ulong> _ended = [];
    private ulong _lastId;

    /// <summary>The id for a new row; 0 if there are too many.</summary>
    public ulong Reserve()
    {
        lock (_gate)
        {
            if (_waiting.Count + _ended.Count >= RowsMax) return 0;

            _waiting.Add(++_lastId);
            return _lastId;
        }
    }

    /// <summary>Writes or renews a row, unless its request has ended or the volume is full or unavailable.</summary>
    public async ValueTask SaveAsync(ulong id, byte[] request)
    {
        if (IsWaiting(id)) await store.ExecuteAsync(new SaveMutation(this, id, request));
    }

    /// <summary>Marks a row for <see cref="DeleteEndedAsync"/>.</summary>
    public void End(ulong id)
    {
        lock (_gate)
        {
            if (_waiting.Remove(id)) _ended.Add(id);
        }
    }

    /// <summary>After a failure, the next call tries the same rows again.</summary>
    public async Task DeleteEndedAsync()
    {
        ulong[] ids;
        lock (_gate)
        {
            if (_ended.Count == 0) return;
            ids = [.. _ended];
        }

        if (await store.ExecuteAsync(new DeleteMutation(ids)) != StoreOutcome.Ok) return;

        lock (_gate) _ended.ExceptWith(ids);
    }

    /// <summary>The rows of earlier owners, oldest first. Those that have expired are ended.</summary>
    public List<(ulong Id, byte[] Request)> Load(DateTimeOffset now)
    {
        var found = new List<(ulong, byte[])>();
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.WaiterPrefix]); more && cursor.Key[0] == RowKeys.WaiterPrefix; more = cursor.MoveNext())
        {
            var id = RowKeys.FirstNumber(cursor.Key);
            lock (_gate)
            {
                if (id <= _lastId) continue;
                _waiting.Add(_lastId = id);
            }

            if (IsCurrent(cursor.Value, now)) found.Add((id, cursor.Value[HeadBytes..].ToArray()));
            else End(id);
        }

        return found;
    }

    private static bool IsCurrent(ReadOnlySpan<byte> row, DateTimeOffset now) =>
        row.Length > HeadBytes && row[0] == Version
        && Math.Abs(now.ToUnixTimeSeconds() - (BinaryPrimitives.ReadInt64LittleEndian(row[1..]) / 1_000_000_000)) <= AgeSecondsMax;

    private bool IsWaiting(ulong id)
    {
        lock (_gate) return _waiting.Contains(id);
    }

    private sealed class SaveMutation(WaiterRows rows, ulong id, byte[] request) : Mutation
    {
        public override bool NeedsSpace => false;

        public override void Execute(MutationContext context)
        {
            // The deletion may have reached the sequencer first.
            if (!rows.IsWaiting(id)) return;

            var row = new byte[HeadBytes + request.Length];
            row[0] = Version;
            BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(1), context.ClockNanoseconds);
            request.CopyTo(row, HeadBytes);
            context.Put(RowKeys.One(RowKeys.WaiterPrefix, id), row);
        }
    }

    private sealed class DeleteMutation(ulong[] ids) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context)
        {
            foreach (var key in ids.Select(id => RowKeys.One(RowKeys.WaiterPrefix, id)))
            {
                if (context.TryGet(key, out _)) context.Delete(key);
            }
        }
    }
}
