using System.Collections.Immutable;
using System.Text;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.NfsClient.V4;

/// <summary>The operations of a request. Immutable, so that it can be sent again, and be the start of others.</summary>
public sealed class Compound
{
    public const uint ShareRead = 1;
    public const uint ShareWrite = 2;
    public const uint ShareBoth = 3;

    private readonly ImmutableArray<(Op Operation, Action<XdrWriter>? Write)> _operations;

    private Compound(ImmutableArray<(Op, Action<XdrWriter>?)> operations) => _operations = operations;

    public static Compound Empty { get; } = new([]);

    public static Compound AtRoot { get; } = Empty.Add(Op.PutRootFh);

    public static Compound At(byte[] handle) => Empty.PutFh(handle);

    /// <summary>Walks from the pseudo root.</summary>
    public static Compound At(string path) =>
        path.Split('/', StringSplitOptions.RemoveEmptyEntries).Aggregate(AtRoot, (walk, name) => walk.Lookup(name));

    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    public static byte[] Encode(Action<XdrWriter> write)
    {
        using var writer = new XdrWriter();
        write(writer);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>The server takes the client of an owner from the session.</summary>
    public static Nfs4Owner Owner(string name) => new(0, Utf8(name));

    /// <param name="write">Writes the arguments, and the same ones at each call.</param>
    public Compound Add(Op operation, Action<XdrWriter>? write = null) => new(_operations.Add((operation, write)));

    public Compound Add(Op operation, params uint[] words) => Add(operation, writer => Array.ForEach(words, writer.WriteUInt32));

    public Compound AddOpaque(Op operation, params byte[][] values) => Add(operation, writer => Array.ForEach(values, value => writer.WriteOpaque(value)));

    public Compound Then(Compound rest) => new(_operations.AddRange(rest._operations));

    public Compound PutFh(byte[] handle) => AddOpaque(Op.PutFh, handle);

    public Compound GetFh() => Add(Op.GetFh);

    public Compound SaveFh() => Add(Op.SaveFh);

    public Compound RestoreFh() => Add(Op.RestoreFh);

    public Compound Lookup(string name) => AddOpaque(Op.Lookup, Utf8(name));

    public Compound LookupParent() => Add(Op.LookupP);

    public Compound SecInfo(string name) => AddOpaque(Op.SecInfo, Utf8(name));

    public Compound Access(uint wanted) => Add(Op.Access, wanted);

    public Compound GetAttr(params Nfs4Attr[] wanted) => Add(Op.GetAttr, Nfs4Bitmap.Of(wanted).Write);

    public Compound SetAttr(AttributeValues values, Nfs4Stateid stateid = default) => Add(Op.SetAttr, writer =>
    {
        stateid.Write(writer);
        values.ToWire().Write(writer);
    });

    public Compound Create(Nfs4FileType type, string name, AttributeValues? values = null, string target = "") =>
        Add(Op.Create, new Create4Args(type, Utf8(name), values?.ToWire() ?? default) { Target = Utf8(target) }.Write);

    public Compound MakeDirectory(string name, uint mode = 0x1ED) => Create(Nfs4FileType.Directory, name, AttributeValues.Mode(mode));

    public Compound Remove(string name) => AddOpaque(Op.Remove, Utf8(name));

    /// <summary>From the saved directory to the current one.</summary>
    public Compound Rename(string from, string to) => AddOpaque(Op.Rename, Utf8(from), Utf8(to));

    /// <summary>Gives the saved file a name in the current directory.</summary>
    public Compound Link(string name) => AddOpaque(Op.Link, Utf8(name));

    public Compound ReadDir(ulong cookie = 0, uint bytesMax = 8192, params Nfs4Attr[] wanted) =>
        Add(Op.ReadDir, new ReadDir4Args(cookie, 0, bytesMax, Nfs4Bitmap.Of(wanted)).Write);

    /// <param name="name">Null for the current file.</param>
    public Compound Open(string? name = null, uint access = ShareBoth, uint deny = 0, string owner = "opener", Nfs4Claim? claim = null) => Add(
        Op.Open,
        new Open4Args { Access = access, Deny = deny, Owner = Owner(owner), Claim = claim ?? (name is null ? Nfs4Claim.Handle : Nfs4Claim.Name), Name = Utf8(name ?? "") }.Write);

    /// <summary>Opens to read and write.</summary>
    public Compound OpenNew(
        string name, Nfs4CreateMode how = Nfs4CreateMode.Guarded, AttributeValues? values = null, ulong verifier = 0, uint deny = 0, string owner = "opener") => Add(
        Op.Open,
        new Open4Args { Access = ShareBoth, Deny = deny, Owner = Owner(owner), Create = how, Verifier = verifier, Attributes = values?.ToWire() ?? default, Name = Utf8(name) }.Write);

    public Compound Downgrade(Nfs4Stateid open, uint access, uint deny = 0) => Add(Op.OpenDowngrade, new OpenDowngrade4Args(open, access, deny).Write);

    public Compound Close(Nfs4Stateid open) => Add(Op.Close, new Close4Args(open).Write);

    public Compound Read(Nfs4Stateid stateid = default, ulong offset = 0, uint count = 4096) => Add(Op.Read, new Read4Args(stateid, offset, count).Write);

    public Compound Write(ReadOnlyMemory<byte> content, Nfs4Stateid stateid = default, ulong offset = 0, uint stability = 2) =>
        Add(Op.Write, new Write4Args(stateid, offset, stability, content).Write);

    public Compound Commit() => Add(Op.Commit, 0, 0, 0);

    /// <param name="stateid">That of an open, or without an owner that of earlier locks.</param>
    /// <param name="range">Null for the whole file.</param>
    public Compound Lock(Nfs4Stateid stateid, string? owner = "locker", Nfs4LockRange? range = null, Nfs4LockType type = Nfs4LockType.Write, bool isReclaim = false) =>
        Add(Op.Lock, new Lock4Args(type, isReclaim, range ?? Nfs4LockRange.All, stateid, owner is null ? null : Owner(owner)).Write);

    public Compound TestLock(string owner = "tester", Nfs4LockRange? range = null, Nfs4LockType type = Nfs4LockType.Write) =>
        Add(Op.LockT, new LockT4Args(type, range ?? Nfs4LockRange.All, Owner(owner)).Write);

    public Compound Unlock(Nfs4Stateid locks, Nfs4LockRange? range = null) => Add(Op.LockU, new LockU4Args(locks, range ?? Nfs4LockRange.All).Write);

    public Compound FreeStateid(Nfs4Stateid stateid) => Add(Op.FreeStateid, stateid.Write);

    public Compound TestStateids(params Nfs4Stateid[] stateids) => Add(Op.TestStateid, writer =>
    {
        writer.WriteInt32(stateids.Length);
        Array.ForEach(stateids, stateid => stateid.Write(writer));
    });

    public Compound ReclaimComplete() => Add(Op.ReclaimComplete, 0u);

    public Compound DestroySession(UInt128 session) => Add(Op.DestroySession, writer => writer.WriteUInt128(session));

    public Compound DestroyClient(ulong client) => Add(Op.DestroyClientId, writer => writer.WriteUInt64(client));

    /// <summary>Writes COMPOUND4args.</summary>
    public void WriteTo(XdrWriter writer, uint minorVersion, ReadOnlyMemory<byte> tag = default)
    {
        new Compound4Args(tag, minorVersion, (uint)_operations.Length).Write(writer);
        foreach (var (operation, write) in _operations)
        {
            writer.WriteUInt32((uint)operation);
            write?.Invoke(writer);
        }
    }

    public override string ToString() => string.Join(' ', _operations.Select(entry => entry.Operation));
}
