using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Chooses the ids of a domain.</summary>
internal static class IdRanges
{
    private const uint Slices = 10_000;

    /// <summary>The first id that SSSD gives with its default settings (sssd-ad(5), "ID mapping").</summary>
    public static uint OfSssd(string sid) => DomainIds.Count * (1 + (Murmur3(Encoding.ASCII.GetBytes(sid), 0xDEADBEEF) % Slices));

    /// <summary>The same for a further slice, which SSSD names by the SID of its first RID.</summary>
    public static uint OfSssd(string sid, uint firstRid) => OfSssd($"{sid}-{firstRid}");

    /// <summary>A domain gets the ids that it has had before, and never those of another one, whose files are still there.</summary>
    public static uint Choose(string sid, DomainRecord? before)
    {
        var used = before?.ListRanges() ?? [];
        if (used.FirstOrDefault(range => range.Sid == sid) is { } own) return own.FirstId;

        return FindFree(OfSssd(sid), used.SelectMany(range => range.ListTaken()).ToHashSet())
            ?? throw OperationException.Conflict("earlier domains have all ranges of ids");
    }

    /// <summary>The wanted first id, or else the next one that is free, as SSSD resolves a collision. Null if all are taken.</summary>
    public static uint? FindFree(uint first, IReadOnlySet<uint> taken)
    {
        for (var tried = 0; tried < Slices; tried++, first = (first % (Slices * DomainIds.Count)) + DomainIds.Count)
        {
            if (!taken.Contains(first)) return first;
        }

        return null;
    }

    private static uint Murmur3(ReadOnlySpan<byte> bytes, uint hash)
    {
        unchecked
        {
            var rest = bytes;
            for (; rest.Length >= 4; rest = rest[4..]) hash = (BitOperations.RotateLeft(hash ^ Mix(rest), 13) * 5) + 0xE6546B64;
            hash ^= Mix([.. rest, 0, 0, 0, 0]) ^ (uint)bytes.Length;
            hash = (hash ^ (hash >> 16)) * 0x85EBCA6B;
            hash = (hash ^ (hash >> 13)) * 0xC2B2AE35;
            return hash ^ (hash >> 16);
        }

        static uint Mix(ReadOnlySpan<byte> word) =>
            unchecked(BitOperations.RotateLeft(BinaryPrimitives.ReadUInt32LittleEndian(word) * 0xCC9E2D51, 15) * 0x1B873593);
    }
}
