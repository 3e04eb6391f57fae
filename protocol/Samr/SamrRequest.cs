using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;
using static Gateway.Protocol.Samr.SamrOperation;

namespace Gateway.Protocol.Samr;

/// <summary>The parameters of any <see cref="SamrOperation"/>. Those that the operation does not have keep their default.</summary>
/// <remarks>The desired access is skipped, because nothing can be changed through a handle.</remarks>
public sealed class SamrRequest
{
    private const int ServerNameLengthMax = 1024;

    /// <summary>Null in a connect.</summary>
    public PolicyHandle Handle { get; private set; }

    /// <summary>The information class.</summary>
    public ushort Level { get; private set; }

    /// <summary>Where a list continues: the enumeration context, or the index.</summary>
    public uint Position { get; private set; }

    public uint CountMax { get; private set; } = uint.MaxValue;

    public uint BytesMax { get; private set; }

    /// <summary>The account control of the users to list, or the parts of a security descriptor.</summary>
    public uint Filter { get; private set; }

    public IReadOnlyList<uint> RelativeIds { get; private set; } = [];

    public IReadOnlyList<string> Names { get; private set; } = [];

    /// <summary>In their binary form.</summary>
    public IReadOnlyList<byte[]> Sids { get; private set; } = [];

    public static bool TryParse(SamrOperation operation, ReadOnlySpan<byte> stub, out SamrRequest request)
    {
        var reader = new NdrReader(stub);
        request = new SamrRequest();
        if (operation is Connect or Connect2 or Connect4 or Connect5)
        {
            SkipConnect(ref reader, operation);
            return reader.Intact;
        }

        request.Handle = PolicyHandle.Read(ref reader);
        request.ReadOfList(ref reader, operation);
        request.ReadOfLookup(ref reader, operation);
        request.ReadOfObject(ref reader, operation);
        return reader.Intact;
    }

    private static void SkipConnect(scoped ref NdrReader reader, SamrOperation operation)
    {
        if (operation != Connect) reader.ReadUniqueString(ServerNameLengthMax);
        else if (reader.ReadPointer()) reader.ReadUInt16();
        reader.ReadUInt32();
    }

    /// <summary>The head of an array that is declared with a size of 1000 and a length of its own.</summary>
    private static int ReadVaryingCount(scoped ref NdrReader reader)
    {
        var count = reader.ReadCount(SamrProtocol.EntriesMax);
        if (reader.ReadUInt32() < count || reader.ReadUInt32() != 0 || reader.ReadUInt32() != count) reader.Fail();
        return reader.Intact ? count : 0;
    }

    private void ReadOfList(scoped ref NdrReader reader, SamrOperation operation)
    {
        if (operation is EnumerateDomains or EnumerateGroups or EnumerateAliases or EnumerateUsers)
        {
            Position = reader.ReadUInt32();
            if (operation == EnumerateUsers) Filter = reader.ReadUInt32();
            BytesMax = reader.ReadUInt32();
        }
        else if (operation is QueryDisplayInformation or QueryDisplayInformation2 or QueryDisplayInformation3)
        {
            (Level, Position, CountMax, BytesMax) = (reader.ReadUInt16(), reader.ReadUInt32(), reader.ReadUInt32(), reader.ReadUInt32());
        }
        else if (operation is GetDisplayEnumerationIndex or GetDisplayEnumerationIndex2)
        {
            Level = reader.ReadUInt16();
            Names = LookupNamesRequest.ReadNames(ref reader, 1);
        }
    }

    private void ReadOfLookup(scoped ref NdrReader reader, SamrOperation operation)
    {
        switch (operation)
        {
            case LookupDomain:
                Names = LookupNamesRequest.ReadNames(ref reader, 1);
                break;
            case LookupNames:
                Names = LookupNamesRequest.ReadNames(ref reader, ReadVaryingCount(ref reader));
                break;
            case LookupIds:
                var ids = new uint[ReadVaryingCount(ref reader)];
                for (var index = 0; index < ids.Length; index++) ids[index] = reader.ReadUInt32();
                RelativeIds = ids;
                break;
            case GetAliasMembership:
                Sids = LookupSidsRequest.ReadSids(ref reader);
                break;
            case RidToSid:
                RelativeIds = [reader.ReadUInt32()];
                break;
        }
    }

    private void ReadOfObject(scoped ref NdrReader reader, SamrOperation operation)
    {
        switch (operation)
        {
            case OpenDomain:
                reader.ReadUInt32();
                Sids = [LookupSidsRequest.ReadSid(ref reader)];
                break;
            case OpenUser or OpenGroup or OpenAlias:
                reader.ReadUInt32();
                RelativeIds = [reader.ReadUInt32()];
                break;
            case QuerySecurityObject:
                Filter = reader.ReadUInt32();
                break;
            case QueryInformationDomain or QueryInformationDomain2 or QueryInformationUser or QueryInformationUser2
                or QueryInformationGroup or QueryInformationAlias:
                Level = reader.ReadUInt16();
                break;
        }
    }
}
