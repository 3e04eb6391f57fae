namespace Gateway.Network.Sockets;

/// <summary>Assembles the bytes of one message after another in contiguous memory.</summary>
/// <remarks>
/// Synchronous and without I/O: it consumes what has arrived, and returns what it needs next. Threading: the connection's reader.
/// </remarks>
internal interface IMessageAssembler<out TMessage>
{
    /// <summary>Whether a message has begun and is not complete.</summary>
    bool IsInMessage { get; }

    /// <summary>How much memory <see cref="Reserve"/> will add, after <see cref="AssemblyStep.NeedRoom"/>.</summary>
    int Charge { get; }

    /// <summary>Where the next bytes of the stream belong; empty while the message has no memory for them.</summary>
    Span<byte> Missing { get; }

    /// <summary>Reports that this many bytes were written to <see cref="Missing"/>.</summary>
    void Fill(int bytes);

    /// <summary>Consumes as much as possible in one step. Throws if the bytes do not follow the protocol.</summary>
    AssemblyStep Advance(ref ReadOnlySpan<byte> input);

    /// <summary>Allocates memory for the message. The caller has taken <see cref="Charge"/> from the budget before.</summary>
    void Reserve();

    /// <summary>Returns the complete message.</summary>
    TMessage Take();
}

/// <summary>What an assembler needs next.</summary>
internal enum AssemblyStep
{
    NeedBytes,
    NeedRoom,
    Complete,
}
