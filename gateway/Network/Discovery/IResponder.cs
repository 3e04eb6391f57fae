using System.Net;

namespace Gateway.Network.Discovery;

/// <summary>A protocol of discovery on one link: a state machine without sockets or clocks. One caller at a time.</summary>
internal interface IResponder
{
    /// <summary>When <see cref="TakeDue"/> has something to do next; <see cref="TimeSpan.MaxValue"/> for never.</summary>
    TimeSpan Due { get; }

    /// <summary>Ignores what is malformed, and what does not come from the link.</summary>
    void Receive(ReadOnlySpan<byte> bytes, IPEndPoint sender, TimeSpan now);

    IReadOnlyList<Datagram> TakeDue(TimeSpan now);

    /// <summary>The goodbyes for all that was announced. No call follows.</summary>
    IReadOnlyList<Datagram> Leave();
}

/// <param name="To">Null for the multicast group.</param>
internal sealed record Datagram(byte[] Bytes, IPEndPoint? To = null);
