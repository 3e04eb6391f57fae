using System.Diagnostics.CodeAnalysis;

namespace Gateway.Replication.Wire;

/// <summary>Copies bytes of a slice from a node's page cache, unchecked. False if the node would have to wait or to refuse.</summary>
/// <param name="blockCrcs">Receives the checksums of all blocks, unless it is empty.</param>
public delegate bool CachedRead(in ReadSliceRequest request, Span<byte> destination, Span<uint> blockCrcs);

/// <summary>Lets the owner read from a node in its process straight into the memory of a reply (ADR 9).</summary>
/// <remarks>Both ends of a link share it. Any thread. Reads succeed only while the node serves the link.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "Readers may come after the end of the link. The lock has no handle of the system.")]
public sealed class InPlaceReads
{
    private readonly ReaderWriterLockSlim _gate = new();
    private CachedRead? _read;

    /// <inheritdoc cref="CachedRead"/>
    public bool TryRead(in ReadSliceRequest request, Span<byte> destination, Span<uint> blockCrcs)
    {
        _gate.EnterReadLock();
        try
        {
            return _read is not null && _read(request, destination, blockCrcs);
        }
        finally
        {
            _gate.ExitReadLock();
        }
    }

    /// <summary>Null ends the reads. It waits for those that run, so the node may close its files afterwards.</summary>
    public void Serve(CachedRead? read)
    {
        _gate.EnterWriteLock();
        _read = read;
        _gate.ExitWriteLock();
    }
}
