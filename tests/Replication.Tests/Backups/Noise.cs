namespace Gateway.Replication.Tests.Backups;

internal static class Noise
{
    /// <summary>A copy with one to three changes: bits, numbers at their limits, a cut, or a part that is dropped or repeated.</summary>
    public static byte[] Spoil(this Random random, byte[] original)
    {
        byte[] bytes = [.. original];
        for (var changes = random.Next(1, 4); changes > 0 && bytes.Length > 0; changes--)
        {
            var at = random.Next(bytes.Length);
            var end = Math.Min(bytes.Length, at + (1 << random.Next(5)));
            switch (random.Next(8))
            {
                case 0:
                    bytes = bytes[..at];
                    break;
                case 1:
                    bytes = [.. bytes[..at], .. bytes[end..]];
                    break;
                case 2:
                    bytes = [.. bytes[..end], .. bytes[at..]];
                    break;
                case 3 or 4:
                    bytes.AsSpan(at..end).Fill(random.GetItems<byte>([0, 0x7F, 0x80, 0xFF], 1)[0]);
                    break;
                default:
                    bytes[at] ^= (byte)(1 << random.Next(8));
                    break;
            }
        }

        return bytes;
    }
}
