using System.Text;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.NfsClient.V4;

public delegate T XdrParser<out T>(ref XdrInput input);

/// <param name="Body">What follows the status.</param>
public readonly record struct OperationResult(Op Operation, Nfs4Status Status, ReadOnlyMemory<byte> Body);

public sealed record ListedEntry(ulong Cookie, string Name, AttributeValues Attributes);

/// <summary>COMPOUND4res. A property reads the last result of its kind, and throws if there is none.</summary>
public sealed class CompoundReply
{
    /// <summary>The results that have a body after success.</summary>
    private static readonly Dictionary<Op, XdrParser<object>> Bodies = new()
    {
        [Op.Access] = (ref input) => (input.ReadUInt32(), input.ReadUInt32()),
        [Op.BindConnToSession] = (ref input) => BindConnection4.Read(ref input),
        [Op.Close] = (ref input) => Nfs4Stateid.Read(ref input),
        [Op.Commit] = (ref input) => input.ReadUInt64(),
        [Op.Copy] = (ref input) => Copy4Res.Read(ref input),
        [Op.Create] = (ref input) => (Nfs4Change.Read(ref input), Nfs4Bitmap.Read(ref input)),
        [Op.CreateSession] = (ref input) => CreateSession4Res.Read(ref input),
        [Op.ExchangeId] = (ref input) => ExchangeId4Res.Read(ref input),
        [Op.GetAttr] = (ref input) => AttributeValues.Parse(Nfs4Attributes.Read(ref input)),
        [Op.GetFh] = (ref input) => input.ReadOpaque(Nfs4Protocol.HandleBytesMax).ToArray(),
        [Op.GetXattr] = (ref input) => input.ReadOpaque().ToArray(),
        [Op.Link] = (ref input) => Nfs4Change.Read(ref input),
        [Op.ListXattrs] = (ref input) => (input.ReadUInt64(), ReadList(ref input, (ref name) => Encoding.UTF8.GetString(name.ReadOpaque().Span)), input.ReadBoolean()),
        [Op.Lock] = (ref input) => Nfs4Stateid.Read(ref input),
        [Op.LockU] = (ref input) => Nfs4Stateid.Read(ref input),
        [Op.Open] = (ref input) => Open4Res.Read(ref input),
        [Op.OpenDowngrade] = (ref input) => Nfs4Stateid.Read(ref input),
        [Op.Read] = (ref input) => (input.ReadBoolean(), input.ReadOpaque()),
        [Op.ReadDir] = (ref input) => ReadListing(ref input),
        [Op.ReadLink] = (ref input) => Encoding.UTF8.GetString(input.ReadOpaque().Span),
        [Op.Remove] = (ref input) => Nfs4Change.Read(ref input),
        [Op.RemoveXattr] = (ref input) => Nfs4Change.Read(ref input),
        [Op.Rename] = (ref input) => (Nfs4Change.Read(ref input), Nfs4Change.Read(ref input)),
        [Op.SecInfo] = (ref input) => ReadList(ref input, ReadFlavor),
        [Op.SecInfoNoName] = (ref input) => ReadList(ref input, ReadFlavor),
        [Op.Seek] = (ref input) => (input.ReadBoolean(), input.ReadUInt64()),
        [Op.Sequence] = (ref input) => Sequence4Res.Read(ref input),
        [Op.SetXattr] = (ref input) => Nfs4Change.Read(ref input),
        [Op.TestStateid] = (ref input) => ReadList(ref input, (ref status) => (Nfs4Status)status.ReadUInt32()),
        [Op.Write] = (ref input) => Write4Res.Read(ref input),
    };

    private readonly List<OperationResult> _results = [];
    private readonly List<object?> _values = [];

    /// <exception cref="InvalidDataException">It is malformed, or its status is not that of its last result.</exception>
    public CompoundReply(byte[] bytes)
    {
        var input = new XdrInput(Bytes = bytes);
        (Status, Tag, var count) = Compound4Res.Read(ref input);
        while (_results.Count < count && input.Intact && _results.TrueForAll(result => result.Status == Nfs4Status.Ok))
        {
            var (operation, status, body) = ((Op)input.ReadUInt32(), (Nfs4Status)input.ReadUInt32(), input.Rest);
            _values.Add(ReadBody(operation, status, ref input));
            _results.Add(new OperationResult(operation, status, body[..^input.Rest.Length]));
        }

        if (!input.IsComplete || _results.Count != count || count > 0 && _results[^1].Status != Status)
            throw new InvalidDataException($"A malformed reply: {this}");
    }

    public byte[] Bytes { get; }

    public Nfs4Status Status { get; }

    public ReadOnlyMemory<byte> Tag { get; }

    public IReadOnlyList<OperationResult> Results => _results;

    /// <summary>Null if the request has not got its slot.</summary>
    public Sequence4Res? Sequence => _values is [Sequence4Res sequence, ..] ? sequence : null;

    public byte[] Handle => Last<byte[]>();

    public AttributeValues Attributes => Last<AttributeValues>();

    /// <summary>Of OPEN, OPEN_DOWNGRADE, CLOSE, LOCK or LOCKU.</summary>
    public Nfs4Stateid Stateid => _values.FindLast(value => value is Open4Res or Nfs4Stateid) is Open4Res open ? open.Stateid : Last<Nfs4Stateid>();

    public byte[] Content => Last<(bool, ReadOnlyMemory<byte> Content)>().Content.ToArray();

    public (List<ListedEntry> Entries, bool IsEnd) Listing => Last<(List<ListedEntry>, bool)>();

    public string[] Names => [.. Listing.Entries.Select(entry => entry.Name)];

    public uint Granted => Last<(uint Supported, uint Granted)>().Granted;

    /// <summary>Those of Kerberos as their pseudo flavors.</summary>
    public RpcAuthFlavor[] Flavors => Last<RpcAuthFlavor[]>();

    /// <exception cref="Nfs4StatusException">No result has such a body.</exception>
    public T Last<T>() => _values.FindLast(value => value is T) is T found ? found : throw new Nfs4StatusException(this);

    /// <exception cref="Nfs4StatusException">An operation has failed.</exception>
    public CompoundReply EnsureOk() => Status == Nfs4Status.Ok ? this : throw new Nfs4StatusException(this);

    public override string ToString() => $"{string.Join(' ', _results.Select(result => result.Operation))}: {Status}";

    private static object? ReadBody(Op operation, Nfs4Status status, ref XdrInput input) => (operation, status) switch
    {
        (Op.SetAttr, _) => Nfs4Bitmap.Read(ref input),
        (Op.Lock or Op.LockT, Nfs4Status.Denied) => Lock4Denied.Read(ref input),
        (_, Nfs4Status.Ok) => Bodies.GetValueOrDefault(operation)?.Invoke(ref input),
        _ => null,
    };

    private static (List<ListedEntry>, bool) ReadListing(ref XdrInput input)
    {
        var (_, entries) = (input.ReadUInt64(), new List<ListedEntry>());
        while (input.ReadBoolean())
            entries.Add(new(input.ReadUInt64(), Encoding.UTF8.GetString(input.ReadOpaque().Span), AttributeValues.Parse(Nfs4Attributes.Read(ref input))));
        return (entries, input.ReadBoolean());
    }

    // The pseudo flavors are in the order of the services, which begin at 1.
    private static RpcAuthFlavor ReadFlavor(ref XdrInput input)
    {
        var flavor = (RpcAuthFlavor)input.ReadUInt32();
        if (flavor != RpcAuthFlavor.Gss) return flavor;
        var (_, _, service) = (input.ReadOpaque(), input.ReadUInt32(), input.ReadUpTo(3));
        return RpcAuthFlavor.Krb5 - 1 + service;
    }

    private static T[] ReadList<T>(ref XdrInput input, XdrParser<T> read)
    {
        var list = new T[input.ReadUpTo((uint)input.Rest.Length)];
        for (var at = 0; at < list.Length; at++) list[at] = read(ref input);
        return list;
    }
}

/// <summary>The server answered with an error where the caller expected none.</summary>
public sealed class Nfs4StatusException(CompoundReply reply) : Exception(reply.ToString())
{
    public Nfs4Status Status => reply.Status;
}
