using System.Runtime.InteropServices;
using System.Text;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Names;

/// <summary>A client's path to a file: the components below the root of the share, and the stream (MS-FSCC 2.1.5).</summary>
internal sealed class SmbPath
{
    private const char Separator = '\\';

    /// <summary>
    /// No name may contain it (MS-FSCC 2.1.5.2), so it can only be a separator. Samba accepts it, and programs that were tested only with
    /// Samba send it.
    /// </summary>
    private const char OtherSeparator = '/';

    private const string DataType = "$DATA";
    private const string IndexType = "$INDEX_ALLOCATION";

    /// <summary>The name of the one index that a directory has.</summary>
    private const string IndexName = "$I30";

    /// <summary>The volume's limit for a stored name, in bytes.</summary>
    private const int NameBytesMax = 255;

    private SmbPath(List<ReadOnlyMemory<byte>> names, ReadOnlyMemory<byte> stream, bool namesData)
    {
        Names = names;
        Stream = stream;
        NamesData = namesData;
    }

    public static SmbPath Root { get; } = new([], default, namesData: false);

    /// <summary>As stored; none for the root of the share.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Names { get; }

    /// <summary>As stored; empty for the file itself.</summary>
    public ReadOnlyMemory<byte> Stream { get; }

    /// <summary>The client wrote <c>::$DATA</c>: it wants the content, which a directory does not have.</summary>
    public bool NamesData { get; }

    /// <summary>The client wrote <c>::$INDEX_ALLOCATION</c>: it wants a directory.</summary>
    public bool NamesIndex { get; private init; }

    /// <summary>The client wrote <c>name\</c>, which only a directory can be.</summary>
    public bool EndsInSeparator { get; private init; }

    /// <summary>The last name is followed by the name or the type of a stream.</summary>
    public bool HasStreamSuffix => !Stream.IsEmpty || NamesData || NamesIndex;

    /// <summary>
    /// Parses the UTF-16 path of a request. Returns InvalidParameter for a leading separator, ObjectPathSyntaxBad for a path that goes
    /// above the root, ObjectNameInvalid, or NameTooLong for a name within the 255 characters of Windows but beyond the 255 UTF-8 bytes
    /// that NFS clients can list. The path is set only on success.
    /// </summary>
    public static NtStatus TryParse(ReadOnlySpan<byte> utf16, out SmbPath path)
    {
        path = Root;
        if ((utf16.Length & 1) != 0)
            return NtStatus.InvalidParameter;
        var text = MemoryMarshal.Cast<byte, char>(utf16);
        if (text.IsEmpty)
            return NtStatus.Success;

        // MS-SMB2 3.3.5.9.
        if (IsSeparator(text[0]))
            return NtStatus.InvalidParameter;

        var endsInSeparator = IsSeparator(text[^1]);
        if (endsInSeparator)
            text = text[..^1];
        var names = new List<ReadOnlyMemory<byte>>();
        while (true)
        {
            var end = text.IndexOfAny(Separator, OtherSeparator);
            if (end < 0)
                return ParseLast(text, names, endsInSeparator, out path);
            var status = TryAdd(WithoutIndex(text[..end]), names);
            if (status != NtStatus.Success)
                return status;
            text = text[(end + 1)..];
        }
    }

    /// <summary>The path as a client writes it, without a leading separator.</summary>
    public static string ToWire(IReadOnlyList<ReadOnlyMemory<byte>> names)
    {
        if (names.Count == 1)
            return SmbNames.ToWire(names[0].Span);
        var text = new StringBuilder();
        foreach (var name in names)
        {
            if (text.Length != 0)
                text.Append(Separator);
            text.Append(SmbNames.ToWire(name.Span));
        }

        return text.ToString();
    }

    private static bool IsSeparator(char unit) => unit is Separator or OtherSeparator;

    /// <summary>MS-FSA 2.1.5.1, phase 6: a directory may be named by its index.</summary>
    private static ReadOnlySpan<char> WithoutIndex(ReadOnlySpan<char> component)
    {
        var colon = component.IndexOf(':');
        if (colon < 0)
            return component;
        var suffix = component[colon..];
        return suffix.Equals($"::{IndexType}", StringComparison.OrdinalIgnoreCase)
            || suffix.Equals($":{IndexName}:{IndexType}", StringComparison.OrdinalIgnoreCase)
            ? component[..colon]
            : component;
    }

    private static NtStatus ParseLast(ReadOnlySpan<char> text, List<ReadOnlyMemory<byte>> names, bool endsInSeparator, out SmbPath path)
    {
        path = Root;
        var name = WithoutIndex(text);
        if (name.Contains(':'))
            return endsInSeparator ? NtStatus.ObjectNameInvalid : ParseStream(text, names, out path);

        // The index of the root directory has no name in front.
        var namesIndex = name.Length < text.Length;
        var status = namesIndex && name.IsEmpty && names.Count == 0 ? NtStatus.Success : TryAdd(name, names);
        if (status == NtStatus.Success)
            path = new SmbPath(names, default, namesData: false) { NamesIndex = namesIndex, EndsInSeparator = endsInSeparator };
        return status;
    }

    private static NtStatus ParseStream(ReadOnlySpan<char> text, List<ReadOnlyMemory<byte>> names, out SmbPath path)
    {
        path = Root;
        var colon = text.IndexOf(':');

        // A stream of the root directory has no name in front.
        var status = colon != 0 || names.Count != 0 ? TryAdd(text[..colon], names) : NtStatus.Success;
        if (status != NtStatus.Success)
            return status;
        var stream = text[(colon + 1)..];
        var second = stream.IndexOf(':');
        var type = second < 0 ? default : stream[(second + 1)..];
        if (second >= 0)
        {
            stream = stream[..second];
            if (type.Equals(IndexType, StringComparison.OrdinalIgnoreCase))
                return NtStatus.InvalidParameter;
            if (!type.Equals(DataType, StringComparison.OrdinalIgnoreCase))
                return NtStatus.ObjectNameInvalid;
        }

        var namesData = second >= 0 && stream.IsEmpty;
        if (!namesData && !StreamNames.IsAllowed(stream))
            return NtStatus.ObjectNameInvalid;
        path = new SmbPath(names, namesData ? default : StreamNames.FromWire(stream), namesData);
        return NtStatus.Success;
    }

    private static NtStatus TryAdd(ReadOnlySpan<char> component, List<ReadOnlyMemory<byte>> names)
    {
        if (component is ".")
            return NtStatus.Success;
        if (component.IsEmpty || !SmbNames.IsAllowed(component))
            return NtStatus.ObjectNameInvalid;
        var name = SmbNames.FromWire(component);

        // Checked in stored form, because a mapped dot counts too.
        if (name is [(byte)'.', (byte)'.'])
            return TryGoUp(names);
        if (name.Length > NameBytesMax)
            return component.Length > NameBytesMax ? NtStatus.ObjectNameInvalid : NtStatus.NameTooLong;
        if (name is [(byte)'.'])
            return NtStatus.ObjectNameInvalid;
        names.Add(name);
        return NtStatus.Success;
    }

    /// <summary>Resolves ".." lexically, as Samba does: never above the share, and without following links.</summary>
    private static NtStatus TryGoUp(List<ReadOnlyMemory<byte>> names)
    {
        if (names.Count == 0)
            return NtStatus.ObjectPathSyntaxBad;
        names.RemoveAt(names.Count - 1);
        return NtStatus.Success;
    }
}
