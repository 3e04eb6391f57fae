namespace Gateway.Identity.Kerberos;

/// <summary>gss_buffer_desc. Sets of buffers and of identifiers have the same layout.</summary>
internal readonly unsafe struct GssBuffer(int length, void* value)
{
    private readonly nuint _length = (nuint)length;

    public void* Value { get; } = value;

    public ReadOnlySpan<byte> Span => new(Value, (int)_length);

    /// <summary>Copies a buffer of the library, and releases it.</summary>
    public byte[] Take()
    {
        var bytes = Span.ToArray();
        Release();
        return bytes;
    }

    public void Release()
    {
        var buffer = this;
        _ = GssApi.ReleaseBuffer(out _, ref buffer);
    }
}

/// <summary>gss_OID_desc and gss_key_value_set_desc, whose counts have 32 bits.</summary>
internal readonly unsafe struct GssCounted(int count, void* elements)
{
    public int Count { get; } = count;

    public void* Elements { get; } = elements;
}
