using Gateway.Replication.Quorum;

namespace Gateway.Replication.Wire;

/// <summary>A request of the journal protocol on the wire: kind (1), common header, and what the kind needs.</summary>
public readonly record struct JournalRequestFrame(NodeRequest Request) : IWireMessage<JournalRequestFrame>
{
    /// <summary>Kind, common header, the entry before, and three numbers.</summary>
    private const int AppendHeadBytes = 1 + 56 + 16 + 3 * 8;

    private enum RequestKind : byte
    {
        Admit = 1,
        Trim = 2,
        Release = 3,
        InstallBase = 4,
        NewEpoch = 5,
        Append = 6,
        Fetch = 7,
        Tail = 8,
        Retire = 9,

        // Since version 4. The cut of the lease (4) follows the header of the first two.
        Renew = 10,
        ShortAppend = 11,
        TailWithLeaseAge = 12,
    }

    /// <summary>
    /// The node does not know short leases, so the request is written without them. An append then asks for the full lease, which is safe:
    /// the node reports a longer lease than the owner uses.
    /// </summary>
    public bool OmitsShortLease { get; init; }

    /// <summary>The length of an append on the wire.</summary>
    public static int BytesOf(AppendRequest append) =>
        AppendHeadBytes + (append.LeaseCutMilliseconds == 0 ? 0 : sizeof(int)) + EntryWire.BytesOf(append.Entries.Span);

    public void Write(WireWriter writer)
    {
        var kind = OmitsShortLease ? PlainKindOf(Request) : KindOf(Request);
        writer.WriteByte((byte)kind);
        WriteHeader(writer, Request.Header);
        switch (Request)
        {
            case TrimRequest trim:
                writer.WriteUInt64(trim.UpToIndex);
                writer.WriteUInt64(trim.CheckpointIndex);
                break;
            case InstallBaseRequest install:
                writer.WriteLogBase(install.Base);
                break;
            case RenewRequest renew:
                writer.WriteInt32(renew.LeaseCutMilliseconds);
                break;
            case AppendRequest append:
                if (kind == RequestKind.ShortAppend) writer.WriteInt32(append.LeaseCutMilliseconds);
                WriteAppend(writer, append);
                break;
            case FetchRequest fetch:
                writer.WriteUInt64(fetch.FromIndex);
                writer.WriteUInt64(fetch.ToIndex);
                writer.WriteInt32(fetch.BytesMax);
                break;
            case TailRequest tail:
                writer.WriteUInt64(tail.FromIndex);
                writer.WriteInt32(tail.BytesMax);
                writer.WriteInt32(tail.WaitMilliseconds);
                writer.WriteUInt64(tail.KnownReleasedEpoch);
                break;
            default:
                break;
        }
    }

    /// <summary>The entries' payloads still refer to the reader's memory.</summary>
    public static JournalRequestFrame Read(ref WireReader reader)
    {
        var kind = (RequestKind)reader.ReadByte();
        var header = ReadHeader(ref reader);
        return new JournalRequestFrame(kind switch
        {
            RequestKind.Admit => new AdmitRequest { Header = header },
            RequestKind.Trim => new TrimRequest
            {
                Header = header,
                UpToIndex = reader.ReadUInt64(),
                CheckpointIndex = reader.ReadUInt64(),
            },
            RequestKind.Release => new ReleaseRequest { Header = header },
            RequestKind.Retire => new RetireRequest { Header = header },
            RequestKind.InstallBase => new InstallBaseRequest { Header = header, Base = reader.ReadLogBase() },
            RequestKind.NewEpoch => new NewEpochRequest { Header = header },
            RequestKind.Append => ReadAppend(ref reader, header, 0),
            RequestKind.ShortAppend => ReadAppend(ref reader, header, ReadCut(ref reader)),
            RequestKind.Renew => new RenewRequest { Header = header, LeaseCutMilliseconds = ReadCut(ref reader) },
            RequestKind.Fetch => new FetchRequest
            {
                Header = header,
                FromIndex = reader.ReadUInt64(),
                ToIndex = reader.ReadUInt64(),
                BytesMax = reader.ReadInt32(),
            },
            RequestKind.Tail or RequestKind.TailWithLeaseAge => new TailRequest
            {
                Header = header,
                WantsLeaseAge = kind == RequestKind.TailWithLeaseAge,
                FromIndex = reader.ReadUInt64(),
                BytesMax = reader.ReadInt32(),
                WaitMilliseconds = reader.ReadInt32(),
                KnownReleasedEpoch = reader.ReadUInt64(),
            },
            _ => throw new WireViolationException($"an unknown journal request {(byte)kind}"),
        });
    }

    private static RequestKind KindOf(NodeRequest request) => request switch
    {
        AppendRequest { LeaseCutMilliseconds: not 0 } => RequestKind.ShortAppend,
        TailRequest { WantsLeaseAge: true } => RequestKind.TailWithLeaseAge,
        RenewRequest => RequestKind.Renew,
        _ => PlainKindOf(request),
    };

    private static RequestKind PlainKindOf(NodeRequest request) => request switch
    {
        AdmitRequest => RequestKind.Admit,
        TrimRequest => RequestKind.Trim,
        ReleaseRequest => RequestKind.Release,
        InstallBaseRequest => RequestKind.InstallBase,
        NewEpochRequest => RequestKind.NewEpoch,
        AppendRequest => RequestKind.Append,
        FetchRequest => RequestKind.Fetch,
        TailRequest => RequestKind.Tail,
        RetireRequest => RequestKind.Retire,
        _ => throw new ArgumentException($"{request.GetType().Name} has no wire form.", nameof(request)),
    };

    private static void WriteHeader(WireWriter writer, in RequestHeader header)
    {
        writer.WriteGuid(header.VolumeId);
        writer.WriteUInt64(header.Epoch);
        writer.WriteUInt64(header.OwnerId);
        writer.WriteUInt64(header.ConfigGeneration);
        writer.WriteUInt64(header.Incarnation);
        writer.WriteInt64(header.SentAt);
    }

    private static RequestHeader ReadHeader(ref WireReader reader) => new(
        reader.ReadGuid(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(),
        reader.ReadInt64());

    private static void WriteAppend(WireWriter writer, AppendRequest append)
    {
        writer.WriteEntryId(append.Previous);
        writer.WriteUInt64(append.CommitIndex);
        writer.WriteUInt64(append.EpochStartIndex);
        writer.WriteUInt64(append.EchoNonce);
        writer.WriteEntries(append.Entries.Span);
    }

    private static int ReadCut(ref WireReader reader)
    {
        var milliseconds = reader.ReadInt32();
        if (milliseconds < 0) reader.Fail();
        return milliseconds;
    }

    private static AppendRequest ReadAppend(ref WireReader reader, in RequestHeader header, int cutMilliseconds) => new()
    {
        Header = header,
        LeaseCutMilliseconds = cutMilliseconds,
        Previous = reader.ReadEntryId(),
        CommitIndex = reader.ReadUInt64(),
        EpochStartIndex = reader.ReadUInt64(),
        EchoNonce = reader.ReadUInt64(),
        Entries = reader.ReadEntries(),
    };
}
