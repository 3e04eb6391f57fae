using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;

namespace Gateway.NfsClient.V4;

/// <summary>The one slot on which a server calls a session. Like Linux, it refuses a number that is not the next.</summary>
public sealed class BackChannel(UInt128 session)
{
    public const uint Program = 0x4000_0000;

    private const uint SequenceOperation = 11;
    private const uint NotifyOperation = 13;

    private uint _number;

    /// <summary>The calls of CB_NOTIFY_LOCK that were accepted.</summary>
    public Queue<NotifyLock4Call> Notifications { get; } = new();

    /// <summary>So many of the next calls get NFS4ERR_DELAY from CB_SEQUENCE.</summary>
    public int Delays { get; set; }

    /// <summary>Calls with a wrong number.</summary>
    public int Refused { get; private set; }

    /// <exception cref="InvalidDataException">It is another callback, or malformed.</exception>
    internal void Answer(byte[] arguments, XdrWriter reply)
    {
        var input = new XdrInput(arguments);
        var call = NotifyLock4Call.Read(ref input);
        if (!input.IsComplete) throw new InvalidDataException("A callback is no CB_NOTIFY_LOCK.");

        var status = Admit(call);
        new Compound4Res(status, default, status == Nfs4Status.Ok ? 2u : 1u).Write(reply);
        reply.WriteUInt32(SequenceOperation);
        reply.WriteUInt32((uint)status);
        if (status != Nfs4Status.Ok) return;

        Notifications.Enqueue(call);
        reply.WriteUInt128(session);
        foreach (var word in (ReadOnlySpan<uint>)[++_number, 0, 0, 0, NotifyOperation, (uint)Nfs4Status.Ok]) reply.WriteUInt32(word);
    }

    private Nfs4Status Admit(NotifyLock4Call call)
    {
        if (call.Session != session) return Nfs4Status.BadSession;
        if (call.Sequence != _number + 1)
        {
            Refused++;
            return Nfs4Status.SequenceMisordered;
        }

        if (Delays == 0) return Nfs4Status.Ok;
        Delays--;
        return Nfs4Status.Delay;
    }
}
