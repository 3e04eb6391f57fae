using Gateway.Replication.Quorum;

namespace Gateway.Replication.Owner.Peers;

/// <summary>Receives the events of the journal links. Called on the threads of the links, so it must not block.</summary>
internal interface IJournalReceiver
{
    void Receive(int member, NodeReply reply);

    /// <summary>The link to the member went up or down.</summary>
    void LinkChanged(int member);
}
