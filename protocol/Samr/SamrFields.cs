using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Samr;

/// <summary>Writes the fields of structures in their order. What their pointers refer to follows at <see cref="End"/>.</summary>
internal sealed class SamrFields(NdrWriter writer)
{
    private const ushort HoursPerWeek = 168;

    /// <summary>The declared size of the array of logon hours: a bit for each minute of a week.</summary>
    private const uint HoursBytesMax = 1260;

    private readonly List<Action> _deferred = [];

    /// <summary>Writes a pointer to a union with the given arm, or a null pointer.</summary>
    /// <param name="arm">Returns null, without writing anything, for an unknown level.</param>
    public static bool TryWriteUnion(NdrWriter writer, ushort level, Func<SamrFields, SamrFields?> arm)
    {
        // The pointer comes first, so the level is tried on a writer of its own.
        var isKnown = arm(new SamrFields(new NdrWriter())) is not null;
        writer.WritePointer(isKnown);
        if (!isKnown) return false;

        writer.WriteUInt16(level);
        writer.Align(sizeof(uint));
        arm(new SamrFields(writer))!.End();
        return true;
    }

    public SamrFields Numbers(params ReadOnlySpan<uint> values)
    {
        foreach (var value in values) writer.WriteUInt32(value);
        return this;
    }

    public SamrFields Shorts(params ReadOnlySpan<ushort> values)
    {
        foreach (var value in values) writer.WriteUInt16(value);
        return this;
    }

    /// <summary>OLD_LARGE_INTEGER, MS-SAMR 2.2.2.2.</summary>
    public SamrFields Times(params ReadOnlySpan<long> values)
    {
        foreach (var value in values) Numbers(unchecked((uint)value), unchecked((uint)(value >> 32)));
        return this;
    }

    /// <summary>RPC_UNICODE_STRING.</summary>
    public SamrFields Texts(params ReadOnlySpan<string> texts)
    {
        foreach (var text in texts)
        {
            writer.WriteCountedStringHead(text);
            _deferred.Add(() => writer.WriteCountedString(text));
        }

        return this;
    }

    public SamrFields EmptyTexts(int count) => Texts([.. Enumerable.Repeat("", count)]);

    /// <summary>SAMPR_LOGON_HOURS, MS-SAMR 2.2.6.5, with every hour allowed.</summary>
    public SamrFields AllHours()
    {
        writer.Align(sizeof(uint));
        writer.WriteUInt16(HoursPerWeek);
        writer.WritePointer();
        _deferred.Add(() =>
        {
            Numbers(HoursBytesMax, 0, HoursPerWeek / 8);
            for (var index = 0; index < HoursPerWeek / 8; index++) writer.WriteByte(byte.MaxValue);
        });
        return this;
    }

    public void End()
    {
        foreach (var write in _deferred) write();
    }
}
