using Gateway.Replication.Slices;

namespace Gateway.Replication.Trays;

/// <summary>1,024 successive slice numbers of an epoch. All its slices are on the same nodes.</summary>
public readonly record struct TrayId(ulong Epoch, uint Number) : IComparable<TrayId>
{
    public const int Slices = 1 << Shift;

    /// <summary>Trays from this number on have a row before their first slice. Lower ones begin on the data members.</summary>
    public const uint FirstOpened = 1u << 30;

    private const int Shift = 10;

    public SliceId First => new(Epoch, (ulong)Number << Shift);

    public SliceId Last => this[Slices - 1];

    public bool BeganOnMembers => Number < FirstOpened;

    public SliceId this[int slice] => new(Epoch, First.Sequence + (ulong)slice);

    public static bool operator <(TrayId left, TrayId right) => left.First < right.First;

    public static bool operator >(TrayId left, TrayId right) => left.First > right.First;

    public static bool operator <=(TrayId left, TrayId right) => left.First <= right.First;

    public static bool operator >=(TrayId left, TrayId right) => left.First >= right.First;

    public static TrayId Of(SliceId slice) => new(slice.Epoch, (uint)(slice.Sequence >> Shift));

    public int CompareTo(TrayId other) => First.CompareTo(other.First);

    public override string ToString() => $"{Epoch}.{Number}";
}
