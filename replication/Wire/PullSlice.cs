using Gateway.Replication.Slices;

namespace Gateway.Replication.Wire;

/// <summary>Like <see cref="WriteSliceRequest"/>, but the node fetches the bytes from another node (ADR 65).</summary>
/// <param name="SourceId">The id under which the source stores the same bytes.</param>
/// <param name="Ticket">Lets the node read them.</param>
public readonly record struct PullSliceRequest(WriteSliceRequest Target, SliceSource Source, SliceId SourceId, UInt128 Ticket)
    : IWireMessage<PullSliceRequest>
{
    private const int HostBytesMax = 255;

    public FetchSliceRequest Fetch => new(Target.Volume, Target.Slice with { Id = SourceId }, Ticket);

    public void Write(WireWriter writer)
    {
        Target.Write(writer);
        writer.WriteText(Source.Node);
        writer.WriteText(Source.Host);
        writer.WriteInt32(Source.Port);
        writer.WriteSliceId(SourceId);
        writer.WriteTicket(Ticket);
    }

    public static PullSliceRequest Read(ref WireReader reader)
    {
        var target = WriteSliceRequest.Read(ref reader);
        var source = new SliceSource(reader.ReadText(FrameLimits.NameBytesMax), reader.ReadText(HostBytesMax), reader.ReadInt32());
        if (source.Host.Length == 0 || source.Port is <= 0 or > ushort.MaxValue) reader.Fail();
        return new PullSliceRequest(target, source, reader.ReadSliceId(), reader.ReadTicket());
    }
}

/// <summary>A node, and the address at which the owner reaches it.</summary>
public readonly record struct SliceSource(string Node, string Host, int Port);

/// <summary>Sent once the slice is durable on the node, or will not be.</summary>
/// <param name="Outcome">Of the write. With a problem: Absent or Damaged if it is with the source's copy, and else Failed.</param>
/// <param name="Problem">Why the node did not get the bytes; empty if it did.</param>
public readonly record struct PullSliceReply(NodeOutcome Outcome, string Problem = "") : IWireMessage<PullSliceReply>
{
    private const int ProblemCharactersMax = 256;

    /// <summary>Null if the node had nothing to write.</summary>
    public NodeOutcome? Written => Problem.Length == 0 ? Outcome : null;

    public void Write(WireWriter writer)
    {
        writer.WriteByte((byte)Outcome);
        writer.WriteText(Problem[..Math.Min(Problem.Length, ProblemCharactersMax)]);
    }

    public static PullSliceReply Read(ref WireReader reader) => new(reader.ReadOutcome(), reader.ReadText(3 * ProblemCharactersMax));
}

/// <summary>A node reads a whole slice from another. The answer is a <see cref="ReadSliceReply"/>.</summary>
public readonly record struct FetchSliceRequest(Guid Volume, SliceRef Slice, UInt128 Ticket) : IWireMessage<FetchSliceRequest>
{
    public void Write(WireWriter writer)
    {
        writer.WriteGuid(Volume);
        writer.WriteSliceRef(Slice);
        writer.WriteTicket(Ticket);
    }

    public static FetchSliceRequest Read(ref WireReader reader) => new(reader.ReadGuid(), reader.ReadSliceRef(), reader.ReadTicket());
}
