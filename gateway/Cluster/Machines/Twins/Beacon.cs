using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Gateway.Cluster.Machines.Twins;

/// <summary>
/// What a run tells its twins. Only they have the key of the HMAC.
/// <code>version 1 (1) | state (1) | run (8) | started (8) | answers (8) | hardware address (6) | HMAC-SHA256 (32)</code>
/// </summary>
/// <param name="Answers">The id of the run that has asked; 0 in a question.</param>
/// <param name="Hardware">The sender's hardware address, as a number.</param>
internal readonly record struct Beacon(MachineRun Run, RunState State, long Answers, long Hardware)
{
    public const int Bytes = SignedBytes + HMACSHA256.HashSizeInBytes;

    private const int SignedBytes = 32;
    private const byte Version = 1;

    public string HardwareText => string.Join(':', BitConverter.GetBytes(Hardware).Take(6).Select(part => $"{part:x2}"));

    /// <summary>Null for anything that is not a beacon with this key.</summary>
    public static Beacon? Read(ReadOnlySpan<byte> frame, byte[] key)
    {
        if (frame is not [Version, <= (byte)RunState.Held, ..] || frame.Length < Bytes
            || !CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(key, frame[..SignedBytes]), frame[SignedBytes..Bytes]))
        {
            return null;
        }

        var run = new MachineRun(BinaryPrimitives.ReadInt64LittleEndian(frame[2..]), BinaryPrimitives.ReadInt64LittleEndian(frame[10..]));
        return new Beacon(run, (RunState)frame[1], BinaryPrimitives.ReadInt64LittleEndian(frame[18..]), NumberOf(frame[26..SignedBytes]));
    }

    public static long NumberOf(ReadOnlySpan<byte> hardware)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        number.Clear();
        hardware[..Math.Min(6, hardware.Length)].CopyTo(number);
        return BinaryPrimitives.ReadInt64LittleEndian(number);
    }

    public byte[] ToFrame(byte[] key)
    {
        var frame = new byte[Bytes];
        (frame[0], frame[1]) = (Version, (byte)State);
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(2), Run.Id);
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(10), Run.StartedMilliseconds);
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(18), Answers);
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(26), Hardware);
        HMACSHA256.HashData(key, frame.AsSpan(0, SignedBytes), frame.AsSpan(SignedBytes));
        return frame;
    }
}
