using System.Numerics;
using System.Runtime.CompilerServices;

namespace Gateway.Replication.Slices;

/// <summary>
/// The places of 512 successive ids. A bitmap says which ids have one, and only those take memory: after years, few of them are left.
/// </summary>
internal sealed class SliceChunk
{
    public const int Slots = Words * WordBits;

    private const int Words = 8;
    private const int WordBits = 64;
    private const int OwnBytes = 256;

    private Bitmap _used;
    private SlicePlace[] _places = [];

    public int Count { get; private set; }

    /// <summary>Its memory, with its entries in the index.</summary>
    public int Bytes => Count == 0 ? 0 : OwnBytes + _places.Length * Unsafe.SizeOf<SlicePlace>();

    /// <summary>The default value stands for no place.</summary>
    public SlicePlace this[int slot]
    {
        get => Has(slot) ? _places[CountBefore(slot)] : default;

        set
        {
            var (had, at) = (Has(slot), CountBefore(slot));
            if (value.State != SliceState.None)
            {
                if (!had) Insert(slot, at);
                _places[at] = value;
            }
            else if (had)
            {
                Remove(slot, at);
            }
        }
    }

    private static ulong BitOf(int slot) => 1UL << slot % WordBits;

    private bool Has(int slot) => (_used[slot / WordBits] & BitOf(slot)) != 0;

    private int CountBefore(int slot)
    {
        var count = BitOperations.PopCount(_used[slot / WordBits] & BitOf(slot) - 1);
        for (var word = 0; word < slot / WordBits; word++) count += BitOperations.PopCount(_used[word]);
        return count;
    }

    private void Insert(int slot, int at)
    {
        if (Count == _places.Length) Resize();
        _places.AsSpan(at, Count++ - at).CopyTo(_places.AsSpan(at + 1));
        _used[slot / WordBits] |= BitOf(slot);
    }

    private void Remove(int slot, int at)
    {
        _places.AsSpan(at + 1, --Count - at).CopyTo(_places.AsSpan(at));
        _used[slot / WordBits] &= ~BitOf(slot);
        if (Count < _places.Length / 2) Resize();
    }

    private void Resize() => Array.Resize(ref _places, Math.Min(Slots, Count + Count / 2 + 2));

    [InlineArray(Words)]
    private struct Bitmap
    {
        private ulong _word;
    }
}
